// What JavaScript sees: `Network`, an endpoint. Events are handed over together, one call for each
// time that the loop woke up.
#include <arpa/inet.h>
#include <napi.h>

#include <algorithm>
#include <memory>

#include "endpoint.h"
#include "probe.h"
#include "watched.h"

namespace {

using rsl::Endpoint;
using rsl::Event;

/** Events for one call into JavaScript, four numbers each. */
constexpr size_t events_per_call = 1024;

/** The address as it is written; names were looked up before. */
sockaddr_storage address_of(const Napi::Env &env, const std::string &host, uint32_t port) {
  sockaddr_storage address = {};
  auto *v4 = reinterpret_cast<sockaddr_in *>(&address);
  auto *v6 = reinterpret_cast<sockaddr_in6 *>(&address);
  if (inet_pton(AF_INET, host.c_str(), &v4->sin_addr) == 1) {
    address.ss_family = AF_INET;
  } else if (inet_pton(AF_INET6, host.c_str(), &v6->sin6_addr) == 1) {
    address.ss_family = AF_INET6;
  } else {
    throw Napi::TypeError::New(env, host + " is no IP address");
  }
  // In the same place for both.
  v4->sin_port = htons(static_cast<uint16_t>(port));
  return address;
}

Napi::Error error_of(const Napi::Env &env, const rsl::Fault &fault) {
  Napi::Error error = Napi::Error::New(env, fault.what());
  error.Set("code", Napi::String::New(env, fault.code));
  return error;
}

std::vector<uint8_t> bytes_of(const Napi::Value &value) {
  const auto bytes = value.As<Napi::Uint8Array>();
  return {bytes.Data(), bytes.Data() + bytes.ByteLength()};
}

uint32_t number_of(const Napi::Value &value) { return value.As<Napi::Number>().Uint32Value(); }

/** Without a host it listens nowhere. */
rsl::Settings settings_of(const Napi::Env &env, const Napi::Object &options) {
  const auto number = [&options](const char *name) { return number_of(options.Get(name)); };
  const std::string host = options.Get("host").As<Napi::String>();
  rsl::Settings settings;
  settings.library_folder = options.Get("libraryFolder").As<Napi::String>();
  if (!host.empty()) settings.listen = address_of(env, host, number("port"));
  settings.shape = {number("slotBytes"), number("credits")};
  settings.lanes_max = number("lanesMax");
  settings.ack_timeout = static_cast<uint8_t>(number("ackTimeout"));
  settings.retries = static_cast<uint8_t>(number("retries"));
  settings.spin = std::chrono::microseconds(number("spinMicroseconds"));
  return settings;
}

/** options: every port of every device. Throws an Error whose code says what is missing. */
Napi::Value probe(const Napi::CallbackInfo &info) {
  const Napi::Env env = info.Env();
  const rsl::Settings settings = settings_of(env, info[0].As<Napi::Object>());
  auto found = Napi::Array::New(env);
  try {
    for (const rsl::Port &port : rsl::probe(settings)) {
      auto told = Napi::Object::New(env);
      auto addresses = Napi::Array::New(env);
      for (const std::string &address : port.addresses)
        addresses.Set(addresses.Length(), Napi::String::New(env, address));
      told.Set("name", Napi::String::New(env, port.device));
      told.Set("port", Napi::Number::New(env, port.number));
      told.Set("linkLayer", port.is_infiniband ? "infiniband" : "ethernet");
      told.Set("state", Napi::Number::New(env, port.state));
      told.Set("addresses", addresses);
      found.Set(found.Length(), told);
    }
  } catch (const rsl::Fault &fault) {
    throw error_of(env, fault);
  }
  return found;
}

class Network : public Napi::ObjectWrap<Network> {
 public:
  /** options, hear(count): events are in `events`. Throws an Error with a code. */
  explicit Network(const Napi::CallbackInfo &info)
      : Napi::ObjectWrap<Network>(info), context_(info.Env(), "rsl-rdma") {
    const Napi::Env env = info.Env();
    const rsl::Settings settings = settings_of(env, info[0].As<Napi::Object>());
    try {
      watched_ = new rsl::Watched(env, settings, [this] { turn(); });
    } catch (const rsl::Fault &fault) {
      throw error_of(env, fault);
    }
    hear_ = Napi::Persistent(info[1].As<Napi::Function>());
    auto events = Napi::Uint32Array::New(env, events_per_call * 4);
    events_ = Napi::Persistent(events.As<Napi::Object>());
    numbers_ = events.Data();
    auto *slab = new std::shared_ptr<uint8_t>(endpoint().slab());
    const auto memory = Napi::ArrayBuffer::New(
        env, slab->get(), endpoint().slab_bytes(),
        [](Napi::Env, void *, std::shared_ptr<uint8_t> *held) { delete held; }, slab);
    auto self = info.This().As<Napi::Object>();
    self.Set("events", events);
    self.Set("slab", memory);
    self.Set("port", Napi::Number::New(env, endpoint().port()));
    // Kept while it is open, whoever forgets it.
    Ref();
  }

  static Napi::Function define(Napi::Env env) {
    return DefineClass(env, "Network",
                       {InstanceMethod<&Network::dial>("dial"),
                        InstanceMethod<&Network::accept>("accept"),
                        InstanceMethod<&Network::start>("start"),
                        InstanceMethod<&Network::send>("send"),
                        InstanceMethod<&Network::end>("end"),
                        InstanceMethod<&Network::release>("release"),
                        InstanceMethod<&Network::close_lane>("closeLane"),
                        InstanceMethod<&Network::greeting>("greeting"),
                        InstanceMethod<&Network::remote>("remote"),
                        InstanceMethod<&Network::counts>("counts"),
                        InstanceMethod<&Network::close>("close")});
  }

 private:
  Endpoint &endpoint() {
    if (watched_ == nullptr) throw Napi::Error::New(Env(), "the network is closed");
    return *watched_->endpoint;
  }

  /** host, port, greeting: the lane. Throws an Error with a code. */
  Napi::Value dial(const Napi::CallbackInfo &info) {
    const sockaddr_storage to =
        address_of(info.Env(), info[0].As<Napi::String>(), number_of(info[1]));
    try {
      return Napi::Number::New(info.Env(), endpoint().dial(to, bytes_of(info[2])));
    } catch (const rsl::Fault &fault) {
      watched_->watch_work();
      throw error_of(info.Env(), fault);
    }
  }

  /** lane, answer */
  void accept(const Napi::CallbackInfo &info) {
    endpoint().accept(number_of(info[0]), bytes_of(info[1]));
    watched_->watch_work();
  }

  /** lane, credits, slotBytes */
  void start(const Napi::CallbackInfo &info) {
    endpoint().start(number_of(info[0]), number_of(info[1]), number_of(info[2]));
  }

  /** lane, bytes, from: how many were taken */
  Napi::Value send(const Napi::CallbackInfo &info) {
    const auto bytes = info[1].As<Napi::Uint8Array>();
    const size_t from = std::min<size_t>(number_of(info[2]), bytes.ByteLength());
    const size_t taken =
        endpoint().send(number_of(info[0]), bytes.Data() + from, bytes.ByteLength() - from);
    if (endpoint().has_work()) watched_->watch_work();
    return Napi::Number::New(info.Env(), static_cast<double>(taken));
  }

  /** lane */
  void end(const Napi::CallbackInfo &info) {
    endpoint().end(number_of(info[0]));
    watched_->watch_work();
  }

  /** lane, offset of a message that was kept */
  void release(const Napi::CallbackInfo &info) {
    endpoint().release(number_of(info[0]), number_of(info[1]));
    watched_->watch_work();
  }

  /** lane */
  void close_lane(const Napi::CallbackInfo &info) {
    endpoint().close(number_of(info[0]));
    watched_->watch_work();
  }

  /** lane: what its other side said first; empty if it is gone */
  Napi::Value greeting(const Napi::CallbackInfo &info) {
    const std::vector<uint8_t> *said = endpoint().greeting(number_of(info[0]));
    if (said == nullptr) return Napi::Buffer<uint8_t>::New(info.Env(), 0);
    return Napi::Buffer<uint8_t>::Copy(info.Env(), said->data(), said->size());
  }

  /** lane: host:port of its other side */
  Napi::Value remote(const Napi::CallbackInfo &info) {
    return Napi::String::New(info.Env(), endpoint().remote(number_of(info[0])));
  }

  Napi::Value counts(const Napi::CallbackInfo &info) {
    const rsl::Counts &counts = endpoint().counts;
    auto object = Napi::Object::New(info.Env());
    object.Set("wakeUps", static_cast<double>(counts.wake_ups));
    object.Set("messagesIn", static_cast<double>(counts.messages_in));
    object.Set("messagesOut", static_cast<double>(counts.messages_out));
    object.Set("creditMessages", static_cast<double>(counts.credit_messages));
    object.Set("stalls", static_cast<double>(counts.stalls));
    object.Set("refusedNoFreeLane", static_cast<double>(counts.refused_for_room));
    return object;
  }

  /** Ends every lane. Nothing else may be called after it. */
  void close(const Napi::CallbackInfo &) {
    closing_ = true;
    if (!in_turn_) let_go();
  }

  void let_go() {
    if (watched_ == nullptr) return;
    rsl::Watched *watched = watched_;
    watched_ = nullptr;
    watched->close();
    Unref();
  }

  /** Hands over what happened. */
  void turn() {
    const Napi::Env env = Env();
    const Napi::HandleScope scope(env);
    in_turn_ = true;
    endpoint().deliver([this, env](std::vector<Event> &events) {
      for (size_t from = 0; from < events.size() && !closing_; from += events_per_call) {
        const size_t count = std::min(events_per_call, events.size() - from);
        hand_over(env, events.data() + from, count);
      }
    });
    in_turn_ = false;
    // Who closes it while it is told something closes it now.
    if (closing_) let_go();
    else watched_->watch_work();
  }

  void hand_over(const Napi::Env &env, Event *events, size_t count) {
    std::copy_n(reinterpret_cast<uint32_t *>(events), count * 4, numbers_);
    napi_value many = Napi::Number::New(env, static_cast<double>(count));
    // Not by the C++ wrapper: it ends the process where a thread is being terminated, for it can
    // make no error of that.
    const napi_status status = napi_make_callback(env, context_, env.Global(), hear_.Value(), 1,
                                                  &many, nullptr);
    napi_value error = nullptr;
    if (status != napi_ok && napi_get_and_clear_last_exception(env, &error) == napi_ok)
      napi_fatal_exception(env, error);
    for (size_t i = 0; i < count; i++) events[i].kind = numbers_[i * 4];
  }

  rsl::Watched *watched_ = nullptr;
  bool in_turn_ = false;
  bool closing_ = false;
  Napi::AsyncContext context_;
  Napi::FunctionReference hear_;
  Napi::ObjectReference events_;
  uint32_t *numbers_ = nullptr;
};

Napi::Object open(Napi::Env env, Napi::Object exports) {
  exports.Set("Network", Network::define(env));
  exports.Set("probe", Napi::Function::New<probe>(env));
  return exports;
}

}  // namespace

NODE_API_MODULE(rsl_transport_rdma, open)
