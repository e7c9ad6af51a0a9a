// Checks whether this machine has everything that an endpoint needs.
#pragma once

#include <string>
#include <vector>

#include "endpoint.h"

namespace rsl {

/** One port of a device. */
struct Port {
  std::string device;
  uint32_t number;
  bool is_infiniband;
  /** An ibv_port_state value. */
  uint32_t state;
  /** The port's IP addresses. Empty on InfiniBand, where they belong to the IPoIB interface. */
  std::vector<std::string> addresses;
};

/** Lists the ports of all usable devices. Throws Error if `settings` would not work here. */
std::vector<Port> probe(const Settings &settings);

}  // namespace rsl
