// A Node addon that lets tests control the device of the fake verbs library.
#include <node_api.h>

extern "C" void fake_remove_device();
extern "C" void fake_return_device();
extern "C" void fake_move_address(bool is_bond);
extern "C" void fake_fail_queues(bool has_event);
extern "C" void fake_fail_device();
extern "C" int fake_traffic_class();

namespace {

template <auto action, bool... arguments>
napi_value call(napi_env, napi_callback_info) {
  action(arguments...);
  return nullptr;
}

napi_value traffic_class(napi_env env, napi_callback_info) {
  napi_value value = nullptr;
  napi_create_int32(env, fake_traffic_class(), &value);
  return value;
}

void add(napi_env env, napi_value exports, const char *name, napi_callback function) {
  napi_value value = nullptr;
  napi_create_function(env, name, NAPI_AUTO_LENGTH, function, nullptr, &value);
  napi_set_named_property(env, exports, name, value);
}

}  // namespace

NAPI_MODULE_INIT() {
  add(env, exports, "remove", call<fake_remove_device>);
  add(env, exports, "restore", call<fake_return_device>);
  add(env, exports, "failOverBond", call<fake_move_address, true>);
  add(env, exports, "moveAddress", call<fake_move_address, false>);
  add(env, exports, "failQueues", call<fake_fail_queues, true>);
  add(env, exports, "failPolling", call<fake_fail_queues, false>);
  add(env, exports, "fail", call<fake_fail_device>);
  add(env, exports, "trafficClass", traffic_class);
  return exports;
}
