// The removable device of the fake verbs library. Included only by fake-verbs.cc.
#pragma once

namespace {

ibv_device describe_model(const char *name, ibv_transport_type transport) {
  ibv_device model = {};
  std::strcpy(model.name, name);
  model.transport_type = transport;
  return model;
}

ibv_device roce_model = describe_model("fake0", IBV_TRANSPORT_IB);
ibv_device forbidden_model = describe_model("fake1", IBV_TRANSPORT_IB);
ibv_device iwarp_model = describe_model("siw0", IBV_TRANSPORT_IWARP);
ibv_device efa_model = describe_model("efa_0", IBV_TRANSPORT_UNSPECIFIED);

ibv_device *selected_model() {
  return is_host("iwarp") ? &iwarp_model : is_host("efa") ? &efa_model : &roce_model;
}

/**
 * As in librdmacm, all users share one device object. The last user of a device that was removed,
 * or that has lost the address, frees it.
 */
struct Device : ibv_context {
  int users = 0;
  bool removed = false;
  bool has_address = true;
  std::deque<ibv_async_event> async_events;
};

Device *current_device = nullptr;
bool is_unplugged = false;

ibv_context *open_device() {
  static const bool started = [] {
    std::thread(run_device).detach();
    return true;
  }();
  if (is_unplugged || !started) {
    errno = ENODEV;
    return nullptr;
  }
  if (current_device == nullptr) {
    current_device = new Device{};
    current_device->async_fd = eventfd(0, EFD_SEMAPHORE);
    current_device->ops.post_send = post_send;
    current_device->ops.post_recv = post_receive;
    current_device->ops.poll_cq = poll_queue;
    current_device->ops.req_notify_cq = arm_queue;
  }
  if (current_device->users == 0) current_device->device = selected_model();
  current_device->users += 1;
  return current_device;
}

void free_if_unused(Device *device) {
  if (device->users > 0 || (device->has_address && !device->removed)) return;
  ::close(device->async_fd);
  delete device;
}

void post_async_event(ibv_context *context, ibv_event_type type, ibv_cq *queue) {
  ibv_async_event event = {};
  event.event_type = type;
  event.element.cq = queue;
  static_cast<Device *>(context)->async_events.push_back(event);
  signal_once(context->async_fd);
}

void close_device(ibv_context *context) {
  auto *device = static_cast<Device *>(context);
  device->users -= 1;
  free_if_unused(device);
}

/** Marks the device as removed. Returns it if it is still in use; otherwise returns null. */
ibv_context *remove_device() {
  Device *device = current_device;
  current_device = nullptr;
  is_unplugged = true;
  if (device == nullptr) return nullptr;
  device->removed = true;
  if (device->users > 0) return device;
  free_if_unused(device);
  return nullptr;
}

bool is_removed(const ibv_context *context) {
  if (!static_cast<const Device *>(context)->removed) return false;
  errno = EIO;
  return true;
}

/** Like the real libraries, retains the memory of an object that could not be destroyed. */
void leak(void *object) {
  static auto &leaked = *new std::vector<void *>;
  leaked.push_back(object);
  live_objects -= 1;
}

/** Destroys `object`. If its device has been removed, leaks the object and returns EIO instead. */
template <typename T>
int destroy_on(const ibv_context *context, T *object) {
  if (!is_removed(context)) return destroy(object);
  leak(object);
  return EIO;
}

}  // namespace
