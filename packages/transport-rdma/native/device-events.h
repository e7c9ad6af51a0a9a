// Reads the asynchronous events of an RDMA device, which report that a completion queue or the
// whole device has failed. librdmacm opens each device once per process, so the endpoints of all
// threads share one queue of events. Whichever endpoint reads an event records it for the others.
#pragma once

#include <algorithm>
#include <mutex>
#include <vector>

#include "verbs.h"

namespace rsl {

class DeviceEvents {
 public:
  /** Watches `completions` and its device, whose `async_fd` must be non-blocking. */
  DeviceEvents(const Verbs &verbs, ibv_cq *completions) : verbs_(verbs), completions_(completions) {
    const std::lock_guard<std::mutex> lock(registry().mutex);
    registry().readers.push_back(this);
  }

  ~DeviceEvents() {
    const std::lock_guard<std::mutex> lock(registry().mutex);
    auto &readers = registry().readers;
    readers.erase(std::find(readers.begin(), readers.end(), this));
  }

  DeviceEvents(const DeviceEvents &) = delete;
  DeviceEvents &operator=(const DeviceEvents &) = delete;

  /** Reads all waiting events. Returns true if the completion queue or its device has failed. */
  bool poll_failure() {
    const std::lock_guard<std::mutex> lock(registry().mutex);
    ibv_context *device = completions_->context;
    ibv_async_event event;
    while (verbs_.ibv_get_async_event(device, &event) == 0) {
      for (DeviceEvents *reader : registry().readers) reader->on_event(device, event);
      verbs_.ibv_ack_async_event(&event);
    }
    return has_failed_;
  }

 private:
  struct Registry {
    std::mutex mutex;
    std::vector<DeviceEvents *> readers;
  };

  static Registry &registry() {
    // Never destroyed, because a worker thread may still run while the process exits.
    static Registry &instance = *new Registry;
    return instance;
  }

  /** Ignores failures of a port or queue pair, which also cause error completions or timeouts. */
  void on_event(const ibv_context *device, const ibv_async_event &event) {
    if (device != completions_->context) return;
    if (event.event_type == IBV_EVENT_DEVICE_FATAL) has_failed_ = true;
    if (event.event_type == IBV_EVENT_CQ_ERR && event.element.cq == completions_)
      has_failed_ = true;
  }

  const Verbs &verbs_;
  ibv_cq *const completions_;
  bool has_failed_ = false;
};

}  // namespace rsl
