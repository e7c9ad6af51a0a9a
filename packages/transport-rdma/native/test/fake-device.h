// The removable device of the fake verbs library. Included only by fake-verbs.cc.
#pragma once

namespace {

/**
 * As in librdmacm, all users share one device object. The last user of a removed device frees it.
 */
struct Device : ibv_context {
  int users = 0;
  bool removed = false;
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
    current_device->ops.post_send = post_send;
    current_device->ops.post_recv = post_receive;
    current_device->ops.poll_cq = poll_queue;
    current_device->ops.req_notify_cq = arm_queue;
  }
  current_device->users += 1;
  return current_device;
}

void close_device(ibv_context *context) {
  auto *device = static_cast<Device *>(context);
  device->users -= 1;
  if (device->users == 0 && device->removed) delete device;
}

/** Marks the device as removed. Returns it if it is still in use; otherwise returns null. */
ibv_context *remove_device() {
  Device *device = current_device;
  current_device = nullptr;
  is_unplugged = true;
  if (device == nullptr) return nullptr;
  device->removed = true;
  if (device->users > 0) return device;
  delete device;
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
