// Opens and closes an RDMA endpoint. A lane is one connection, and the slab is the registered
// memory that holds the buffers of all lanes.
#include <fcntl.h>
#include <sys/mman.h>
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
  // Keep registered memory valid across fork(). Ignore the result, because the call fails if
  // another transport in this process has already called ibv_fork_init.
  verbs_.ibv_fork_init();
  listen();
  open_device();
  reserve_slab();
}

Endpoint::~Endpoint() {
  for (Lane &lane : lanes_) {
    if (lane.id != nullptr && !lane.closed) close(lane);
  }
  reap();
  RSL_CONTRACT(std::none_of(lanes_.begin(), lanes_.end(), [](Lane &lane) { return lane.id; }),
               "rdma-endpoint-2: the slab is deregistered only after every lane is freed");
}

void Endpoint::fail(const char *message) const {
  const int error = errno;
  const char *code = error == EADDRINUSE ? "address-in-use" : "failed";
  throw Error(code, std::string(message) + ": " + std::strerror(error));
}

void Endpoint::listen() {
  cm_channel_ = {verbs_.rdma_create_event_channel(), [this](rdma_event_channel *channel) {
                   verbs_.rdma_destroy_event_channel(channel);
                 }};
  if (cm_channel_ == nullptr) fail("rdma_create_event_channel");
  set_nonblocking(cm_channel_->fd);
  rdma_cm_id *id = nullptr;
  if (verbs_.rdma_create_id(cm_channel_.get(), &id, nullptr, RDMA_PS_TCP) != 0)
    fail("rdma_create_id");
  listener_ = {id, [this](rdma_cm_id *object) { verbs_.rdma_destroy_id(object); }};
  sockaddr_storage address = settings_.listen;
  if (verbs_.rdma_bind_addr(id, reinterpret_cast<sockaddr *>(&address)) != 0)
    fail("rdma_bind_addr");
  if (id->verbs == nullptr) throw Error("failed", "the address does not belong to an RDMA device");
  if (verbs_.rdma_listen(id, backlog) != 0) fail("rdma_listen");
}

void Endpoint::open_device() {
  ibv_context *device = listener_->verbs;
  domain_ = {verbs_.ibv_alloc_pd(device),
             [this](ibv_pd *object) { verbs_.ibv_dealloc_pd(object); }};
  if (domain_ == nullptr) fail("ibv_alloc_pd");
  cq_channel_ = {verbs_.ibv_create_comp_channel(device),
                 [this](ibv_comp_channel *object) {
                   // After a device removal, neither the completion queue nor its channel can be
                   // destroyed. Close the descriptor directly in that case.
                   const int descriptor = object->fd;
                   if (verbs_.ibv_destroy_comp_channel(object) != 0) ::close(descriptor);
                 }};
  if (cq_channel_ == nullptr) fail("ibv_create_comp_channel");
  set_nonblocking(cq_channel_->fd);
  // A completion queue overrun is fatal, so size it for every request that can be outstanding.
  const Layout &layout = settings_.layout;
  const int entries = static_cast<int>(settings_.lanes_max * (layout.sends() + layout.receives()));
  completions_ = {verbs_.ibv_create_cq(device, entries, nullptr, cq_channel_.get(), 0),
                  [this](ibv_cq *object) { verbs_.ibv_destroy_cq(object); }};
  if (completions_ == nullptr) {
    const std::string size = std::to_string(entries) + " completions (credits, lanesMax)";
    fail(("ibv_create_cq for " + size).c_str());
  }
  if (ibv_req_notify_cq(completions_.get(), 0) != 0) fail("ibv_req_notify_cq");
}

void Endpoint::reserve_slab() {
  const size_t bytes = slab_bytes();
  void *memory =
      mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) fail("mmap");
  slab_ = {static_cast<uint8_t *>(memory), [bytes](uint8_t *object) { munmap(object, bytes); }};
  // No remote access: peers can send messages, but cannot read or write our memory.
  region_ = {verbs_.ibv_reg_mr(domain_.get(), memory, bytes, IBV_ACCESS_LOCAL_WRITE),
             [this](ibv_mr *object) { verbs_.ibv_dereg_mr(object); }};
  if (region_ == nullptr) fail("ibv_reg_mr");
  const size_t lane_bytes = settings_.layout.lane_bytes();
  for (uint32_t index = 0; index < lanes_.size(); index++) {
    uint8_t *lane_memory = slab_.get() + index * lane_bytes;
    lanes_[index].init(index, lane_memory, region_->lkey, settings_.layout, counts);
  }
}

}  // namespace rsl
