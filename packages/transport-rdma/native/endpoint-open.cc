// Opens and closes an RDMA endpoint. A lane is one connection, and the slab is the registered
// memory that holds the buffers of all lanes.
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "endpoint.h"

namespace rsl {

namespace {

constexpr int backlog = 64;

void set_nonblocking(int descriptor) {
  fcntl(descriptor, F_SETFL, fcntl(descriptor, F_GETFL) | O_NONBLOCK);
}

}  // namespace

Endpoint::Endpoint(const Settings &settings)
    : settings_(settings), verbs_(settings.library_folder), lanes_(settings.lanes_max) {
  listen();
  open_device();
  reserve_slab();
  check_queue_pairs();
}

Endpoint::~Endpoint() {
  for (Lane &lane : lanes_) {
    if (lane.id != nullptr && !lane.closed) close(lane);
  }
  reap();
  RSL_CONTRACT(std::none_of(lanes_.begin(), lanes_.end(), [](Lane &lane) { return lane.id; }),
               "rdma-endpoint-2: the slab is deregistered only after every lane is freed");
}

void Endpoint::fail(const std::string &call, const char *code) const {
  const int error = errno;
  if (error == EADDRINUSE) code = "EADDRINUSE";
  throw Error(code, call + ": " + std::strerror(error));
}

void Endpoint::fail_allocation(const std::string &call) const {
  // The kernel returns EPERM if the limit is 0.
  if (errno != ENOMEM && errno != EPERM) fail(call, "device-failed");
  rlimit limit = {};
  getrlimit(RLIMIT_MEMLOCK, &limit);
  throw Error("locked-memory",
              std::to_string(slab_bytes()) + " bytes of locked memory are needed for buffers, " +
                  "plus the device's queues, and the limit is " +
                  (limit.rlim_cur == RLIM_INFINITY ? "unlimited" : std::to_string(limit.rlim_cur)));
}

/** Returns an id with a local address. Destroying the id also destroys its queue pair. */
Owned<rdma_cm_id> Endpoint::bind(sockaddr_storage address) {
  rdma_cm_id *id = nullptr;
  if (verbs_.rdma_create_id(cm_channel_.get(), &id, nullptr, RDMA_PS_TCP) != 0)
    fail("rdma_create_id", "device-failed");
  Owned<rdma_cm_id> owned = {id, [this](rdma_cm_id *object) {
                               if (object->qp != nullptr) verbs_.rdma_destroy_qp(object);
                               verbs_.rdma_destroy_id(object);
                             }};
  const bool is_bound = verbs_.rdma_bind_addr(id, reinterpret_cast<sockaddr *>(&address)) == 0;
  if (!is_bound && (errno == EADDRINUSE || errno == EACCES)) fail("rdma_bind_addr");
  if (!is_bound || id->verbs == nullptr)
    throw Error("wrong-address", "the address does not belong to an RDMA device");
  return owned;
}

bool Endpoint::set_traffic_class(rdma_cm_id *id) const {
  if (!settings_.traffic_class) return true;
  uint8_t value = *settings_.traffic_class;
  return verbs_.rdma_set_option(id, RDMA_OPTION_ID, RDMA_OPTION_ID_TOS, &value, 1) == 0;
}

void Endpoint::listen() {
  cm_channel_ = {verbs_.rdma_create_event_channel(), [this](rdma_event_channel *channel) {
                   verbs_.rdma_destroy_event_channel(channel);
                 }};
  if (cm_channel_ == nullptr) {
    const bool is_denied = errno == EACCES || errno == EPERM;
    fail("/dev/infiniband/rdma_cm", is_denied ? "no-permission" : "no-kernel-module");
  }
  set_nonblocking(cm_channel_->fd);
  listener_ = bind(settings_.listen);
  verbs_.check_supported(device()->device);
  if (!set_traffic_class(listener_.get())) fail("setting trafficClass", "device-failed");
  if (verbs_.rdma_listen(listener_.get(), backlog) != 0) fail("rdma_listen", "device-failed");
}

void Endpoint::open_device() {
  domain_ = {verbs_.ibv_alloc_pd(device()),
             [this](ibv_pd *object) { verbs_.ibv_dealloc_pd(object); }};
  if (domain_ == nullptr) fail("ibv_alloc_pd", "device-failed");
  cq_channel_ = {verbs_.ibv_create_comp_channel(device()),
                 [this](ibv_comp_channel *object) {
                   // After a device removal, neither the completion queue nor its channel can be
                   // destroyed. Close the descriptor directly in that case.
                   const int descriptor = object->fd;
                   if (verbs_.ibv_destroy_comp_channel(object) != 0) ::close(descriptor);
                 }};
  if (cq_channel_ == nullptr) fail("ibv_create_comp_channel", "device-failed");
  set_nonblocking(cq_channel_->fd);
  // A completion queue overrun is fatal, so size it for every request that can be outstanding.
  const Layout &layout = settings_.layout;
  const int entries = static_cast<int>(settings_.lanes_max * (layout.sends() + layout.receives()));
  completions_ = {verbs_.ibv_create_cq(device(), entries, nullptr, cq_channel_.get(), 0),
                  [this](ibv_cq *object) { verbs_.ibv_destroy_cq(object); }};
  if (completions_ == nullptr)
    fail_allocation("ibv_create_cq for " + std::to_string(entries) + " completions");
  errno = ibv_req_notify_cq(completions_.get(), 0);
  if (errno != 0) fail("ibv_req_notify_cq", "device-failed");
  set_nonblocking(device()->async_fd);
  device_events_.emplace(verbs_, completions_.get());
}

void Endpoint::reserve_slab() {
  const size_t bytes = slab_bytes();
  void *memory =
      mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) fail_allocation("mmap");
  slab_ = {static_cast<uint8_t *>(memory), [bytes](uint8_t *object) { munmap(object, bytes); }};
  // No remote access: peers can send messages, but cannot read or write our memory.
  region_ = {verbs_.ibv_reg_mr(domain_.get(), memory, bytes, IBV_ACCESS_LOCAL_WRITE),
             [this](ibv_mr *object) { verbs_.ibv_dereg_mr(object); }};
  if (region_ == nullptr) fail_allocation("ibv_reg_mr");
  const size_t lane_bytes = settings_.layout.lane_bytes();
  for (uint32_t index = 0; index < lanes_.size(); index++) {
    uint8_t *lane_memory = slab_.get() + index * lane_bytes;
    lanes_[index].init(index, lane_memory, region_->lkey, settings_.layout, counts);
  }
}

/**
 * Creates a queue pair for every lane, and destroys them again. Most devices charge their queues to
 * the limit on locked memory, so a shortage would otherwise appear only as peers connect.
 */
void Endpoint::check_queue_pairs() {
  sockaddr_storage address = settings_.listen;
  reinterpret_cast<sockaddr_in *>(&address)->sin_port = 0;
  std::vector<Owned<rdma_cm_id>> ids;
  while (ids.size() < lanes_.size()) {
    rdma_cm_id *id = ids.emplace_back(bind(address)).get();
    if (!create_queue_pair(verbs_, id, settings_.layout, domain_.get(), completions_.get()))
      fail_allocation("creating queue pair " + std::to_string(ids.size()));
  }
}

}  // namespace rsl
