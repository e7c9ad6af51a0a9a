// Runs a transfer between two endpoints repeatedly, failing a different verbs call each time, and
// checks for hangs, leaks and memory errors. Build with sanitizers. The argument is the directory
// of the fake libraries. Prints the number of injected failures.
#include "two-sides.h"

namespace {

constexpr size_t bytes_to_send = 60'000;

/** Transfers data in both directions between two endpoints. Returns true if all data arrived. */
bool run_transfer(const char *folder, bool busy_poll = false) {
  rsl::Settings settings = rsl::make_settings(folder);
  if (busy_poll) settings.spin = std::chrono::microseconds(50);
  try {
    rsl::TestSide one(settings, bytes_to_send), two(settings, bytes_to_send);
    one.dial(two);
    int turns_after_close = 0;
    for (int turns = 0; !one.is_done() || !two.is_done(); turns++) {
      if (turns > 3'000) rsl::fail_test("the transfer hangs");
      // Give up soon after one side closes, because the other side may never get an event. In
      // production, the ping timeout closes such a connection.
      if ((one.is_closed || two.is_closed) && ++turns_after_close > 10) return false;
      one.turn();
      two.turn();
    }
    return one.received == bytes_to_send && two.received == bytes_to_send;
  } catch (const rsl::Error &) {
    return false;
  }
}

/** Checks that a sender pauses when it runs out of credits, until the receiver reads again. */
void test_stalled_receiver(const char *folder) {
  const rsl::Settings settings = rsl::make_settings(folder);
  rsl::TestSide one(settings, bytes_to_send), two(settings, 0);
  one.dial(two);
  while (!two.is_open) {
    one.turn();
    two.turn();
  }
  for (int i = 0; i < 100; i++) one.turn();
  const uint64_t messages = one.endpoint.counts.messages_out;
  if (messages != rsl::layout.credits)
    rsl::fail_test("sent " + std::to_string(messages) + " messages");
  while (two.received < bytes_to_send) {
    two.turn();
    one.turn();
  }
}

}  // namespace

int main(int, char **arguments) {
  const char *folder = arguments[1];
  const auto fail_after = rsl::fake<void (*)(int)>(folder, "fake_fail_after");
  const auto has_failed = rsl::fake<bool (*)()>(folder, "fake_has_failed");
  const auto objects = rsl::fake<int (*)()>(folder, "fake_objects");
  const auto not_ready_count = rsl::fake<int (*)()>(folder, "fake_receivers_not_ready");
  if (!run_transfer(folder)) rsl::fail_test("data was lost without any injected failure");
  test_stalled_receiver(folder);
  if (not_ready_count() != 0) rsl::fail_test("a message arrived with no receive slot posted");
  int failed = 0;
  // Fail each of the first 170 calls (setup), then only every seventh (the repetitive data path).
  for (int call = 1;; call += call < 170 ? 1 : 7) {
    fail_after(call);
    run_transfer(folder, call % 2 == 0);
    if (objects() != 0) rsl::fail_test("call " + std::to_string(call) + ": objects leaked");
    if (!has_failed()) break;
    failed += 1;
  }
  fail_after(0);
  if (!run_transfer(folder, true)) rsl::fail_test("data was lost with busy polling");
  if (!run_transfer(folder)) rsl::fail_test("data was lost after the injected failures");
  std::printf("%d calls have failed\n", failed);
}
