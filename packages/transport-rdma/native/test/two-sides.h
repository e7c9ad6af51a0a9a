// Shared helpers for the native tests, which run two endpoints over the fake verbs library.
#pragma once

#include <arpa/inet.h>
#include <dlfcn.h>
#include <poll.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>

#include "../endpoint.h"

namespace rsl {

[[noreturn]] inline void fail_test(const std::string &message) {
  std::fprintf(stderr, "test failed: %s\n", message.c_str());
  std::exit(1);
}

/** Looks up a test control function in the fake library. */
template <typename Function>
Function fake(const char *folder, const char *name) {
  void *library = dlopen((std::string(folder) + "/libibverbs.so.1").c_str(), RTLD_NOW);
  auto *symbol = library == nullptr ? nullptr : dlsym(library, name);
  if (symbol == nullptr) fail_test(std::string("missing symbol ") + name);
  return reinterpret_cast<Function>(symbol);
}

constexpr Layout layout = {/*slot_bytes=*/512, /*credits=*/16};

inline Settings make_settings(const char *folder, const char *host = "127.0.0.1") {
  Settings settings;
  settings.library_folder = folder;
  settings.layout = layout;
  settings.lanes_max = 3;
  auto *address = reinterpret_cast<sockaddr_in *>(&settings.listen);
  address->sin_family = AF_INET;
  inet_pton(AF_INET, host, &address->sin_addr);
  return settings;
}

/** Sends `bytes_to_send` bytes and then ends its stream. Verifies the bytes that it receives. */
struct TestSide {
  Endpoint endpoint;
  const size_t bytes_to_send;
  uint32_t lane = 0;
  bool is_open = false, is_closed = false, has_remote_end = false, has_sent_end = false;
  size_t sent = 0, received = 0;
  int close_count = 0, removal_count = 0;

  TestSide(const Settings &settings, size_t bytes) : endpoint(settings), bytes_to_send(bytes) {}

  void dial(const TestSide &other) {
    Settings to = make_settings("");
    reinterpret_cast<sockaddr_in *>(&to.listen)->sin_port = htons(other.endpoint.port());
    lane = endpoint.dial(to.listen, {1, 2, 3});
  }

  bool has_lane() const { return lane != 0; }
  bool is_done() const { return is_closed || (has_remote_end && has_sent_end); }

  void turn() {
    pollfd readable[] = {{endpoint.cm_descriptor(), POLLIN, 0},
                         {endpoint.cq_descriptor(), POLLIN, 0}};
    ::poll(readable, 2, endpoint.has_work() ? 0 : 1);
    if (readable[0].revents != 0) endpoint.on_cm_readable();
    if (readable[1].revents != 0) endpoint.on_cq_readable();
    else if (endpoint.has_work()) endpoint.poll();
    endpoint.deliver([this](std::vector<Event> &events) {
      for (const Event &event : events) on_event(event);
    });
    if (is_open && !is_closed && !has_sent_end) send_data();
  }

 private:
  static uint8_t byte_at(size_t offset) { return static_cast<uint8_t>(offset * 31 + offset / 251); }

  void open() {
    endpoint.start(lane, layout.credits, layout.slot_bytes);
    is_open = true;
  }

  void send_data() {
    uint8_t bytes[5'000];
    while (sent < bytes_to_send) {
      const size_t length = std::min(sizeof bytes, bytes_to_send - sent);
      for (size_t i = 0; i < length; i++) bytes[i] = byte_at(sent + i);
      const size_t taken = endpoint.send(lane, bytes, length);
      sent += taken;
      if (taken < length) return;
    }
    has_sent_end = true;
    endpoint.end(lane);
  }

  void on_event(const Event &event) {
    if (event.kind == kConnectRequest) {
      lane = event.lane;
      endpoint.accept(lane, {4, 5});
      open();
    } else if (event.kind == kEstablished && event.lane == lane) {
      open();
    } else if (event.kind == kMessage && event.lane == lane) {
      // `arg1` is the message's offset in the slab, and `arg2` is its length.
      for (uint32_t i = 0; i < event.arg2; i++) {
        if (endpoint.slab().get()[event.arg1 + i] != byte_at(received++)) fail_test("corrupt data");
      }
    } else if (event.kind == kRemoteEnded) {
      has_remote_end = true;
    } else if (event.kind == kClosed) {
      is_closed = true;
      close_count += 1;
    } else if (event.kind == kDeviceLost) {
      removal_count += 1;
    }
  }
};

}  // namespace rsl
