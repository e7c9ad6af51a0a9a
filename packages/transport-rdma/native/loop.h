// Declares the libuv functions that we use, because Node installations often lack uv.h. Handles are
// treated as opaque memory of size uv_handle_size(). This ABI is stable across libuv 1.x.
#pragma once

#include <cstddef>

struct uv_loop_s;

extern "C" {
struct uv_handle_s;
size_t uv_handle_size(int type);
void *uv_handle_get_data(const uv_handle_s *handle);
void uv_handle_set_data(uv_handle_s *handle, void *data);
void uv_close(uv_handle_s *handle, void (*closed)(uv_handle_s *handle));
int uv_poll_init(uv_loop_s *loop, uv_handle_s *handle, int descriptor);
int uv_poll_start(uv_handle_s *handle, int events,
                  void (*ready)(uv_handle_s *handle, int status, int events));
int uv_poll_stop(uv_handle_s *handle);
int uv_idle_init(uv_loop_s *loop, uv_handle_s *handle);
int uv_idle_start(uv_handle_s *handle, void (*callback)(uv_handle_s *handle));
int uv_idle_stop(uv_handle_s *handle);
}

namespace rsl {

// The values of UV_IDLE, UV_POLL and UV_READABLE in uv.h.
constexpr int uv_idle = 6;
constexpr int uv_poll = 8;
constexpr int uv_readable = 1;

}  // namespace rsl
