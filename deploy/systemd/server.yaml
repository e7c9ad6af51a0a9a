# The settings of one member. Install as /etc/rsl/server.yaml.
# Each key is an option of `rsl-server`. Only `id` differs between the members.
# Create the group once with `rsl-server create-group`; see docs/guide/deployment.md.
id: 1
members: 1=db1:7401,2=db2:7401,3=db3:7401
data: /var/lib/rsl

listen: 0.0.0.0:7401
client: 0.0.0.0:6401
admin: 0.0.0.0:8401
# Where subcommands such as `can-stop` reach this member.
address: 127.0.0.1:7401

tls-cert: /etc/rsl/member.crt
tls-key: /etc/rsl/member.key
tls-ca: /etc/rsl/ca.crt
