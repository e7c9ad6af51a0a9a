// Exposes an RDMA endpoint to JavaScript as the class `Network`. Each connection is called a lane
// and is identified by a number. Events are delivered in batches, with one call per wake-up of the
// event loop.
#include <arpa/inet.h>
#include <napi.h>

#include <algorithm>
#include <memory>

#include "endpoint-watcher.h"
#include "endpoint.h"
#include "probe.h"

namespace {

using rsl::Endpoint;
using rsl::Event;

/** The maximum number of events in one call to JavaScript. Each event is four numbers. */
constexpr size_t events_per_call = 1024;

/** Parses an IP address. JavaScript has already resolved host names. */
sockaddr_storage parse_address(const Napi::Env &env, const std::string &host, uint32_t port) {
  sockaddr_storage address = {};
  auto *v4 = reinterpret_cast<sockaddr_in *>(&address);
  auto *v6 = reinterpret_cast<sockaddr_in6 *>(&address);
  if (inet_pton(AF_INET, host.c_str(), &v4->sin_addr) == 1) {
    address.ss_family = AF_INET;
  } else if (inet_pton(AF_INET6, host.c_str(), &v6->sin6_addr) == 1) {
    address.ss_family = AF_INET6;
  } else {
    throw Napi::TypeError::New(env, "expected an IP address, got " + host);
  }
  // The port has the same offset in both address families.
  v4->sin_port = htons(static_cast<uint16_t>(port));
  return address;
}

Napi::Error to_js_error(const Napi::Env &env, const rsl::Error &failure) {
  Napi::Error error = Napi::Error::New(env, failure.what());
  error.Set("code", Napi::String::New(env, failure.code));
  return error;
}

std::vector<uint8_t> to_bytes(const Napi::Value &value) {
  const auto bytes = value.As<Napi::Uint8Array>();
  return {bytes.Data(), bytes.Data() + bytes.ByteLength()};
}

uint32_t to_uint32(const Napi::Value &value) { return value.As<Napi::Number>().Uint32Value(); }

/** Converts the JavaScript options to `Settings`. An empty host leaves `listen` unset. */
rsl::Settings parse_settings(const Napi::Env &env, const Napi::Object &options) {
  const auto number = [&options](const char *name) { return to_uint32(options.Get(name)); };
  const std::string host = options.Get("host").As<Napi::String>();
  rsl::Settings settings;
  settings.library_folder = options.Get("libraryFolder").As<Napi::String>();
  if (!host.empty()) settings.listen = parse_address(env, host, number("port"));
  settings.layout = {number("slotBytes"), number("credits")};
  settings.lanes_max = number("lanesMax");
  settings.ack_timeout = static_cast<uint8_t>(number("ackTimeout"));
  settings.retries = static_cast<uint8_t>(number("retries"));
  if (!options.Get("trafficClass").IsUndefined())
    settings.traffic_class = static_cast<uint8_t>(number("trafficClass"));
  settings.spin = std::chrono::microseconds(number("spinMicroseconds"));
  return settings;
}

/** probe(options): lists the RDMA ports. If RDMA is unusable, throws an Error with a code. */
Napi::Value probe(const Napi::CallbackInfo &info) {
  const Napi::Env env = info.Env();
  const rsl::Settings settings = parse_settings(env, info[0].As<Napi::Object>());
  auto ports = Napi::Array::New(env);
  try {
    for (const rsl::Port &port : rsl::probe(settings)) {
      auto entry = Napi::Object::New(env);
      auto addresses = Napi::Array::New(env);
      for (const std::string &address : port.addresses)
        addresses.Set(addresses.Length(), Napi::String::New(env, address));
      entry.Set("name", Napi::String::New(env, port.device));
      entry.Set("port", Napi::Number::New(env, port.number));
      entry.Set("linkLayer", port.is_infiniband ? "infiniband" : "ethernet");
      entry.Set("state", Napi::Number::New(env, port.state));
      entry.Set("addresses", addresses);
      ports.Set(ports.Length(), entry);
    }
  } catch (const rsl::Error &failure) {
    throw to_js_error(env, failure);
  }
  return ports;
}

class Network : public Napi::ObjectWrap<Network> {
 public:
  /** new Network(options, onEvents). Throws an Error with a code. */
  explicit Network(const Napi::CallbackInfo &info)
      : Napi::ObjectWrap<Network>(info), context_(info.Env(), "rsl-rdma") {
    const Napi::Env env = info.Env();
    const rsl::Settings settings = parse_settings(env, info[0].As<Napi::Object>());
    try {
      watcher_ = new rsl::EndpointWatcher(env, settings, [this] { dispatch(); });
    } catch (const rsl::Error &failure) {
      throw to_js_error(env, failure);
    }
    on_events_ = Napi::Persistent(info[1].As<Napi::Function>());
    auto events = Napi::Uint32Array::New(env, events_per_call * 4);
    events_ = Napi::Persistent(events.As<Napi::Object>());
    event_data_ = events.Data();
    // The slab holds all message buffers. The ArrayBuffer keeps it alive, even after `close`.
    auto *slab = new std::shared_ptr<uint8_t>(endpoint().slab());
    const auto memory = Napi::ArrayBuffer::New(
        env, slab->get(), endpoint().slab_bytes(),
        [](Napi::Env, void *, std::shared_ptr<uint8_t> *owner) { delete owner; }, slab);
    auto self = info.This().As<Napi::Object>();
    self.Set("events", events);
    self.Set("slab", memory);
    self.Set("port", Napi::Number::New(env, endpoint().port()));
    // Prevent garbage collection until `close`.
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
                        InstanceMethod<&Network::private_data>("privateData"),
                        InstanceMethod<&Network::remote>("remote"),
                        InstanceMethod<&Network::check_device>("checkDevice"),
                        InstanceMethod<&Network::counts>("counts"),
                        InstanceMethod<&Network::close>("close")});
  }

 private:
  Endpoint &endpoint() {
    if (watcher_ == nullptr) throw Napi::Error::New(Env(), "the network is closed");
    return *watcher_->endpoint;
  }

  /** dial(host, port, privateData): returns the lane. Throws an Error with a code. */
  Napi::Value dial(const Napi::CallbackInfo &info) {
    const sockaddr_storage to =
        parse_address(info.Env(), info[0].As<Napi::String>(), to_uint32(info[1]));
    try {
      return Napi::Number::New(info.Env(), endpoint().dial(to, to_bytes(info[2])));
    } catch (const rsl::Error &failure) {
      watcher_->schedule_work();
      throw to_js_error(info.Env(), failure);
    }
  }

  /** accept(lane, privateData): accepts a connection request. */
  void accept(const Napi::CallbackInfo &info) {
    endpoint().accept(to_uint32(info[0]), to_bytes(info[1]));
    watcher_->schedule_work();
  }

  /**
   * start(lane, credits, slotBytes): enables sending, given the number and size of the peer's
   * receive buffers.
   */
  void start(const Napi::CallbackInfo &info) {
    endpoint().start(to_uint32(info[0]), to_uint32(info[1]), to_uint32(info[2]));
  }

  /** send(lane, bytes, offset): returns the number of bytes accepted. */
  Napi::Value send(const Napi::CallbackInfo &info) {
    const auto bytes = info[1].As<Napi::Uint8Array>();
    const size_t from = std::min<size_t>(to_uint32(info[2]), bytes.ByteLength());
    const size_t taken =
        endpoint().send(to_uint32(info[0]), bytes.Data() + from, bytes.ByteLength() - from);
    if (endpoint().has_work()) watcher_->schedule_work();
    return Napi::Number::New(info.Env(), static_cast<double>(taken));
  }

  /** end(lane): ends our side of the stream. */
  void end(const Napi::CallbackInfo &info) {
    endpoint().end(to_uint32(info[0]));
    watcher_->schedule_work();
  }

  /** release(lane, offset): frees the receive buffer of a message that JavaScript retained. */
  void release(const Napi::CallbackInfo &info) {
    endpoint().release(to_uint32(info[0]), to_uint32(info[1]));
    watcher_->schedule_work();
  }

  /** closeLane(lane) */
  void close_lane(const Napi::CallbackInfo &info) {
    endpoint().close(to_uint32(info[0]));
    watcher_->schedule_work();
  }

  /**
   * privateData(lane): returns the bytes that the peer passed to `dial` or `accept`, or an empty
   * buffer for a closed lane.
   */
  Napi::Value private_data(const Napi::CallbackInfo &info) {
    const std::vector<uint8_t> *data = endpoint().private_data(to_uint32(info[0]));
    if (data == nullptr) return Napi::Buffer<uint8_t>::New(info.Env(), 0);
    return Napi::Buffer<uint8_t>::Copy(info.Env(), data->data(), data->size());
  }

  /** remote(lane): returns the peer's host:port. */
  Napi::Value remote(const Napi::CallbackInfo &info) {
    return Napi::String::New(info.Env(), endpoint().remote(to_uint32(info[0])));
  }

  /** checkDevice(): reads the device's asynchronous events. */
  void check_device(const Napi::CallbackInfo &) {
    endpoint().check_device();
    watcher_->schedule_work();
  }

  Napi::Value counts(const Napi::CallbackInfo &info) {
    const rsl::Counts &counts = endpoint().counts;
    auto object = Napi::Object::New(info.Env());
    object.Set("wakeUps", static_cast<double>(counts.wake_ups));
    object.Set("messagesIn", static_cast<double>(counts.messages_in));
    object.Set("messagesOut", static_cast<double>(counts.messages_out));
    object.Set("creditMessages", static_cast<double>(counts.credit_messages));
    object.Set("stalls", static_cast<double>(counts.stalls));
    object.Set("refusedNoFreeLane", static_cast<double>(counts.refused_no_free_lane));
    return object;
  }

  /** Closes every lane. No other method may be called afterwards. */
  void close(const Napi::CallbackInfo &) {
    closing_ = true;
    if (!dispatching_) destroy();
  }

  void destroy() {
    if (watcher_ == nullptr) return;
    rsl::EndpointWatcher *watcher = watcher_;
    watcher_ = nullptr;
    watcher->close();
    Unref();
  }

  /** Delivers the pending events to JavaScript. */
  void dispatch() {
    const Napi::Env env = Env();
    const Napi::HandleScope scope(env);
    dispatching_ = true;
    endpoint().deliver([this, env](std::vector<Event> &events) {
      for (size_t from = 0; from < events.size() && !closing_; from += events_per_call) {
        const size_t count = std::min(events_per_call, events.size() - from);
        call_javascript(env, events.data() + from, count);
      }
    });
    dispatching_ = false;
    // A `close` called from the callback was deferred until here.
    if (closing_) destroy();
    else watcher_->schedule_work();
  }

  void call_javascript(const Napi::Env &env, Event *events, size_t count) {
    std::copy_n(reinterpret_cast<uint32_t *>(events), count * 4, event_data_);
    napi_value argument = Napi::Number::New(env, static_cast<double>(count));
    // Use the C API: if the worker thread is being terminated, the C++ wrapper cannot create an
    // exception and aborts the process.
    const napi_status status =
        napi_make_callback(env, context_, env.Global(), on_events_.Value(), 1, &argument, nullptr);
    napi_value error = nullptr;
    if (status != napi_ok && napi_get_and_clear_last_exception(env, &error) == napi_ok)
      napi_fatal_exception(env, error);
    // Copy the event kinds back. JavaScript changes kMessage to kRetained to keep a receive buffer.
    for (size_t i = 0; i < count; i++) events[i].kind = event_data_[i * 4];
  }

  rsl::EndpointWatcher *watcher_ = nullptr;
  bool dispatching_ = false;
  bool closing_ = false;
  Napi::AsyncContext context_;
  Napi::FunctionReference on_events_;
  Napi::ObjectReference events_;
  uint32_t *event_data_ = nullptr;
};

Napi::Object init(Napi::Env env, Napi::Object exports) {
  exports.Set("Network", Network::define(env));
  exports.Set("probe", Napi::Function::New<probe>(env));
  return exports;
}

}  // namespace

NODE_API_MODULE(rsl_transport_rdma, init)
