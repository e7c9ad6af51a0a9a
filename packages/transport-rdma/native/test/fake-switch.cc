// A Node addon that lets tests remove and restore the device of the fake verbs library.
#include <node_api.h>

extern "C" void fake_remove_device();
extern "C" void fake_return_device();

namespace {

template <void (*action)()>
napi_value call(napi_env, napi_callback_info) {
  action();
  return nullptr;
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
  return exports;
}
