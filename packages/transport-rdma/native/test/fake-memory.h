// The locked memory of the fake verbs library. Included only by fake-verbs.cc. The environment
// variable RSL_FAKE_LOCKED_BYTES sets a limit for the process, and RSL_FAKE_PAGE_BYTES the page
// size. As on an mlx5 device, queues count toward the limit, and they have that device's sizes.
#pragma once

namespace {

size_t pinned_total = 0;

size_t number_from_environment(const char *name, size_t fallback) {
  const char *text = std::getenv(name);
  return text == nullptr ? fallback : std::strtoull(text, nullptr, 10);
}

size_t round_up_to(size_t unit, size_t bytes) { return (bytes + unit - 1) / unit * unit; }

size_t round_up_to_power_of_two(size_t number) {
  size_t result = 1;
  while (result < number) result *= 2;
  return result;
}

/** Locks whole pages, and returns their size. At the limit, returns 0 and sets errno. */
size_t try_pin(size_t bytes) {
  const size_t rounded = round_up_to(number_from_environment("RSL_FAKE_PAGE_BYTES", 4'096), bytes);
  if (pinned_total + rounded > number_from_environment("RSL_FAKE_LOCKED_BYTES", SIZE_MAX)) {
    errno = ENOMEM;
    return 0;
  }
  pinned_total += rounded;
  return rounded;
}

/** Includes one byte for the page of doorbells that all queues share. */
size_t completion_queue_bytes(int entries) {
  return 64 * round_up_to_power_of_two(entries + 1) + 1;
}

size_t queue_pair_bytes(const ibv_qp_cap &sizes) {
  const size_t request = round_up_to(64, 192 + round_up_to(16, sizes.max_inline_data + 4));
  return round_up_to_power_of_two(request * sizes.max_send_wr) +
         16 * round_up_to_power_of_two(sizes.max_recv_wr);
}

}  // namespace
