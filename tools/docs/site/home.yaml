# The top of the home page. The example below it comes from the project's README.
layout: home
hero:
  name: RSL
  text: Replicated state machines for Node.js
  tagline: Write a state and the functions that change it. RSL uses Paxos to keep it identical on several servers.
  actions:
    - { theme: brand, text: Start the tutorial, link: /tutorial }
    - { theme: alt, text: 'What is RSL?', link: /overview }
    - { theme: alt, text: When to use it, link: /comparison }
features:
  - title: Plain TypeScript
    details: Commands are functions on ordinary objects. Calls are typed, and snapshots need no code.
    link: /guide/machines
  - title: Survives failures
    details: An acknowledged command is on the disks of a majority. A new leader takes over automatically.
    link: /tutorial#kill-the-leader
  - title: Test under faults
    details: Run your machine through simulated crashes, partitions and disk faults, and replay any failure.
    link: /guide/testing
  - title: Locks and queues
    details: Build on client sessions, fencing tokens and timers that fire identically on every replica.
    link: /guide/locks
  - title: Tools for operators
    details: Mutual TLS, metrics, a dashboard, backups, membership changes and rolling upgrades.
    link: /guide/production
  - title: Replaceable parts
    details: Keep the log in files or persistent memory, connect over TCP or RDMA, or write your own adapter.
    link: /guide/custom-adapters
