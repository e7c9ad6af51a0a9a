// A minimal addon for this package's tests. Like the real addons, it includes a local header and
// converts C++ exceptions into JavaScript errors.
#include <napi.h>

#include <stdexcept>

#include "sum.h"

static Napi::Value Sum(const Napi::CallbackInfo& info) {
  try {
    return Napi::Number::New(info.Env(), sum(info[0].As<Napi::Uint8Array>()));
  } catch (const std::length_error& error) {
    throw Napi::RangeError::New(info.Env(), error.what());
  }
}

static Napi::Object Init(Napi::Env env, Napi::Object exports) {
  exports.Set("sum", Napi::Function::New(env, Sum));
  return exports;
}

NODE_API_MODULE(sum, Init)
