// Connects an RDMA endpoint to the libuv event loop, by watching the file descriptors of its
// connection manager (`cm`) and completion queue (`cq`).
#pragma once

#include <node_api.h>

#include <cstdlib>
#include <functional>
#include <memory>

#include "endpoint.h"
#include "loop.h"

namespace rsl {

/** Calls `on_events` when events may be pending. Deletes itself once its handles are closed. */
class EndpointWatcher {
 public:
  std::unique_ptr<Endpoint> endpoint;

  /** Opens an endpoint and starts watching it. Throws rsl::Error on failure. */
  EndpointWatcher(napi_env env, const Settings &settings, std::function<void()> on_events)
      : endpoint(std::make_unique<Endpoint>(settings)), on_events_(std::move(on_events)) {
    napi_get_uv_event_loop(env, &loop_);
    cm_poll_ = new_handle(uv_poll);
    cq_poll_ = new_handle(uv_poll);
    idle_ = new_handle(uv_idle);
    uv_poll_init(loop_, cm_poll_, endpoint->cm_descriptor());
    uv_poll_init(loop_, cq_poll_, endpoint->cq_descriptor());
    uv_idle_init(loop_, idle_);
    uv_poll_start(cm_poll_, uv_readable, [](uv_handle_s *handle, int, int) {
      EndpointWatcher &self = from_handle(handle);
      self.endpoint->on_cm_readable();
      self.on_events_();
    });
    uv_poll_start(cq_poll_, uv_readable, [](uv_handle_s *handle, int, int) {
      EndpointWatcher &self = from_handle(handle);
      self.endpoint->on_cq_readable();
      self.on_events_();
    });
    // Close on exit, because a worker thread may exit without closing its transport.
    const auto on_exit = [](napi_async_cleanup_hook_handle, void *self) {
      static_cast<EndpointWatcher *>(self)->close();
    };
    napi_add_async_cleanup_hook(env, on_exit, this, &hook_);
  }

  /** If the endpoint has work left, polls it in the next event loop iteration, even without I/O. */
  void schedule_work() {
    if (endpoint == nullptr) return;
    if (!endpoint->has_work()) {
      uv_idle_stop(idle_);
      return;
    }
    uv_idle_start(idle_, [](uv_handle_s *handle) {
      EndpointWatcher &self = from_handle(handle);
      self.endpoint->poll();
      self.on_events_();
    });
  }

  /** Closes the endpoint and all its connections. Idempotent. */
  void close() {
    if (endpoint == nullptr) return;
    uv_poll_stop(cm_poll_);
    uv_poll_stop(cq_poll_);
    endpoint.reset();
    for (uv_handle_s *handle : {cm_poll_, cq_poll_, idle_}) uv_close(handle, on_handle_closed);
  }

 private:
  ~EndpointWatcher() = default;

  static EndpointWatcher &from_handle(uv_handle_s *handle) {
    return *static_cast<EndpointWatcher *>(uv_handle_get_data(handle));
  }

  uv_handle_s *new_handle(int type) {
    auto *handle = static_cast<uv_handle_s *>(std::calloc(1, uv_handle_size(type)));
    uv_handle_set_data(handle, this);
    return handle;
  }

  static void on_handle_closed(uv_handle_s *handle) {
    EndpointWatcher *self = &from_handle(handle);
    std::free(handle);
    if (--self->open_handles_ > 0) return;
    napi_remove_async_cleanup_hook(self->hook_);
    delete self;
  }

  const std::function<void()> on_events_;
  uv_loop_s *loop_ = nullptr;
  uv_handle_s *cm_poll_ = nullptr;
  uv_handle_s *cq_poll_ = nullptr;
  uv_handle_s *idle_ = nullptr;
  napi_async_cleanup_hook_handle hook_ = nullptr;
  int open_handles_ = 3;
};

}  // namespace rsl
