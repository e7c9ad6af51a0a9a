// Tests the removal of the device at every step of a transfer. Both sides must be notified exactly
// once and release their resources. Once the device is restored, a new endpoint must work. Build
// with sanitizers. The argument is the directory of the fake libraries. Prints the number of steps
// tested.
#include <dirent.h>

#include "two-sides.h"

namespace {

// The number of event loop turns in a transfer depends on the device thread's speed. A side sends
// at most `credits` messages per turn, so this size guarantees at least 12 turns for each side.
constexpr size_t bytes_to_send = 12 * rsl::layout.credits * rsl::layout.slot_bytes;
constexpr int steps_max = 10'000;

struct Device {
  void (*remove)();
  void (*restore)();
  int (*objects)();
};

int open_descriptors() {
  DIR *folder = opendir("/proc/self/fd");
  int count = 0;
  while (readdir(folder) != nullptr) count += 1;
  closedir(folder);
  return count;
}

void finish(rsl::TestSide &one, rsl::TestSide &two) {
  for (int turns = 0; !one.is_done() || !two.is_done(); turns++) {
    if (turns > 3'000) rsl::fail_test("the transfer hangs");
    one.turn();
    two.turn();
  }
}

void expect_removal(rsl::TestSide &side) {
  for (int turns = 0; side.removal_count == 0; turns++) {
    if (turns > 100) rsl::fail_test("the device removal was not reported");
    side.turn();
  }
  for (int i = 0; i < 5; i++) side.turn();
  if (side.removal_count != 1) rsl::fail_test("the device removal was reported more than once");
  if (side.has_lane() && side.close_count != 1) rsl::fail_test("a lane did not close exactly once");
  // Calls made before the caller has seen the removal must be harmless.
  const uint8_t byte = 0;
  side.endpoint.send(side.lane, &byte, 1);
  side.endpoint.end(side.lane);
  side.endpoint.close(side.lane);
  try {
    side.dial(side);
    rsl::fail_test("dial succeeded on a removed device");
  } catch (const rsl::Error &) {
  }
}

/** Removes the device after `step` turns. Returns false if the transfer finished first. */
bool remove_after(int step, const rsl::Settings &settings, const Device &device) {
  rsl::TestSide one(settings, bytes_to_send);
  auto two = std::make_unique<rsl::TestSide>(settings, bytes_to_send);
  one.dial(*two);
  for (int turns = 0; turns < step; turns++) {
    if (one.is_done() && two->is_done()) return false;
    // Run one side per step, so that the removal can also happen while a message, connect request
    // or reply is undelivered.
    (turns % 2 == 0 ? one : *two).turn();
  }
  device.remove();
  // In some runs, destroy a side before it has processed the removal.
  if (step % 3 != 0) expect_removal(*two);
  two.reset();
  if (step % 3 != 1) expect_removal(one);
  return true;
}

void expect_open_fails(const rsl::Settings &settings) {
  try {
    rsl::TestSide side(settings, 0);
    rsl::fail_test("an endpoint opened without a device");
  } catch (const rsl::Error &) {
  }
}

}  // namespace

int main(int, char **arguments) {
  const char *folder = arguments[1];
  const Device device = {rsl::fake<void (*)()>(folder, "fake_remove_device"),
                         rsl::fake<void (*)()>(folder, "fake_return_device"),
                         rsl::fake<int (*)()>(folder, "fake_objects")};
  const rsl::Settings settings = rsl::make_settings(folder);
  const int descriptors = open_descriptors();
  int step = 0;
  while (step < steps_max && remove_after(step, settings, device)) {
    const std::string when = "after " + std::to_string(step) + " turns: ";
    expect_open_fails(settings);
    if (device.objects() != 0) rsl::fail_test(when + "objects leaked");
    if (open_descriptors() != descriptors) rsl::fail_test(when + "a descriptor leaked");
    device.restore();
    step += 1;
  }
  rsl::TestSide one(settings, bytes_to_send), two(settings, bytes_to_send);
  one.dial(two);
  finish(one, two);
  if (one.received != bytes_to_send || two.received != bytes_to_send)
    rsl::fail_test("data was lost after the device was restored");
  std::printf("removed at %d moments\n", step);
}
