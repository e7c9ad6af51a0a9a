// A lane is one RDMA connection: a queue pair with registered send and receive buffers, called
// slots. Credit-based flow control guarantees that the receiver has a slot posted for every
// message.
//
// Messages are two-sided sends, whose arrival Node's event loop can wait for. One-sided writes
// would need polling, and a follower's CPU has to check each proposal and store its vote anyway.
#pragma once

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>
#include <vector>

#include "contracts.h"
#include "verbs.h"

namespace rsl {

/** The first byte of a message. */
enum class Kind : uint8_t { data = 1, credit = 2, end = 3 };

/**
 * A message header: the kind (u8), a zero byte, and the number of credits returned (little-endian
 * u16). Only `data` messages have a payload.
 */
struct Header {
  static constexpr uint32_t bytes = 4;
  Kind kind;
  uint16_t credits;

  constexpr void write(uint8_t *to) const {
    to[0] = static_cast<uint8_t>(kind);
    to[1] = 0;
    to[2] = static_cast<uint8_t>(credits);
    to[3] = static_cast<uint8_t>(credits >> 8);
  }

  /**
   * Parses a header, or returns false if it is malformed. No other native code parses a peer's
   * bytes.
   */
  static bool read(const uint8_t *from, uint32_t length, Header &header) {
    if (length < bytes || from[1] != 0 || from[0] < 1 || from[0] > 3) return false;
    header.kind = static_cast<Kind>(from[0]);
    header.credits = static_cast<uint16_t>(from[2] | from[3] << 8);
    return (header.kind == Kind::data) == (length > bytes);
  }
};

/** The memory layout of a lane. */
struct Layout {
  uint32_t slot_bytes;
  /** How many data messages the peer may send before we return credits. */
  uint32_t credits;

  /**
   * The number of receive slots: one per credit, one for the end message, and two for credit
   * messages. Two are enough because each credit message returns at least half the credits.
   */
  uint32_t receives() const { return credits + 3; }
  /**
   * The number of send slots. Only every eighth send generates a completion, so up to seven
   * finished sends may still hold their slots.
   */
  uint32_t sends() const { return credits + spare_sends + signal_every; }
  size_t lane_bytes() const { return size_t{slot_bytes} * (receives() + sends()); }

  static constexpr uint32_t signal_every = 8;
  /** Send slots reserved for credit and end messages. */
  static constexpr uint32_t spare_sends = 4;
};

/**
 * Creates the queue pair of `id`. Returns the size of the largest message that can be sent inline,
 * which saves the device a read from memory. On failure, returns nothing and sets errno.
 */
inline std::optional<uint32_t> create_queue_pair(const Verbs &verbs, rdma_cm_id *id,
                                                 const Layout &layout, ibv_pd *domain,
                                                 ibv_cq *completions) {
  // Devices do not report their limit. Those of Broadcom and Intel refuse the first size.
  for (const uint32_t inline_bytes : {220, 96, 0}) {
    ibv_qp_init_attr attributes = {};
    attributes.send_cq = attributes.recv_cq = completions;
    attributes.qp_type = IBV_QPT_RC;
    attributes.cap.max_send_wr = layout.sends();
    attributes.cap.max_recv_wr = layout.receives();
    attributes.cap.max_send_sge = attributes.cap.max_recv_sge = 1;
    attributes.cap.max_inline_data = inline_bytes;
    errno = EINVAL;  // Broadcom's provider refuses sizes without setting errno.
    if (verbs.rdma_create_qp(id, domain, &attributes) == 0) return attributes.cap.max_inline_data;
  }
  return std::nullopt;
}

/** Totals over all lanes. */
struct Counts {
  uint64_t wake_ups = 0;
  uint64_t messages_in = 0;
  uint64_t messages_out = 0;
  /** Messages sent only to return credits. */
  uint64_t credit_messages = 0;
  /** Sends that had to wait for credits or slots. */
  uint64_t stalls = 0;
  /** Connect requests rejected because all lanes were in use. */
  uint64_t refused_no_free_lane = 0;
};

enum class ReceiveResult { data, nothing, end, violation, broken };

/** A method that fails sets errno. */
class Lane {
 public:
  rdma_cm_id *id = nullptr;
  /**
   * The lane's ID: its index in the low 16 bits, and a generation number in the high 16 bits. The
   * generation changes on reuse, so that stale events can be detected.
   */
  uint32_t token = 0;
  /** The lane is unusable, but its resources have not been freed yet. */
  bool closed = false;
  bool is_outbound = false;
  /** The handshake bytes (RDMA private data) from the peer. While dialing, the bytes to send. */
  std::vector<uint8_t> private_data;

  void init(uint32_t index, uint8_t *memory, uint32_t lkey, const Layout &layout, Counts &counts) {
    counts_ = &counts;
    token = index | generation_step;
    memory_ = memory;
    lkey_ = lkey;
    layout_ = layout;
  }

  /** Makes the lane available for a new connection. */
  void reset() {
    RSL_IF_CONTRACTS(const uint32_t old_token = token);
    id = nullptr;
    closed = is_outbound = false;
    private_data.clear();
    // Skip generation 0, because token 0 identifies the listener.
    token += generation_step;
    if (token < generation_step) token += generation_step;
    RSL_CONTRACT(token != old_token, "rdma-lane-1: a reused lane has a new token");
  }

  /** Creates the queue pair and posts all receives, before the peer can send. */
  bool open(const Verbs &verbs, ibv_pd *domain, ibv_cq *completions) {
    const auto inline_bytes = create_queue_pair(verbs, id, layout_, domain, completions);
    if (!inline_bytes) return false;
    inline_bytes_ = *inline_bytes;
    credits_ = credits_max_ = payload_max_ = owed_ = held_ = 0;
    head_ = tail_ = 0;
    send_blocked_ = remote_ended_ = local_ended_ = false;
    RSL_IF_CONTRACTS(owners_.assign(layout_.receives(), Owner::lane));
    for (uint32_t slot = 0; slot < layout_.receives(); slot++) {
      if (!post_receive(slot)) return false;
    }
    return true;
  }

  /** Enables sending, given the number and size of the peer's receive slots. */
  void start(uint32_t credits, uint32_t slot_bytes) {
    RSL_CONTRACT(id->qp != nullptr && credits_max_ == 0,
                 "rdma-lane-2: an open lane gets its initial credits once");
    credits_ = credits_max_ = credits;
    payload_max_ = std::min(slot_bytes, layout_.slot_bytes) - Header::bytes;
  }

  /** Sends as much as credits and slots allow. Returns the byte count, or -1 on failure. */
  int64_t send(const uint8_t *bytes, size_t length) {
    size_t taken = 0;
    while (taken < length && credits_ > 0 && free_sends() > Layout::spare_sends) {
      const uint32_t part = std::min<size_t>(length - taken, payload_max_);
      std::memcpy(next_send_slot() + Header::bytes, bytes + taken, part);
      if (!post(Kind::data, part)) return -1;
      credits_ -= 1;
      taken += part;
    }
    send_blocked_ = taken < length;
    if (send_blocked_) counts_->stalls += 1;
    return static_cast<int64_t>(taken);
  }

  bool end() {
    end_number_ = head_ & number_mask;
    const bool is_posted = post(Kind::end, 0);
    local_ended_ = true;
    return is_posted;
  }

  /** Returns true if a partial `send` can now continue. Reports this only once per stall. */
  bool became_writable() {
    if (!send_blocked_ || credits_ == 0 || free_sends() <= Layout::spare_sends) return false;
    send_blocked_ = false;
    return true;
  }

  ReceiveResult on_receive(uint32_t slot, uint32_t length) {
    RSL_IF_CONTRACTS(owners_[slot] = Owner::lane);
    Header header;
    if (length > layout_.slot_bytes || !Header::read(receive_slot(slot), length, header))
      return ReceiveResult::violation;
    if (header.credits > credits_max_ - credits_) return ReceiveResult::violation;
    credits_ += header.credits;
    if (header.kind == Kind::credit) {
      // Accept credits even after the peer's end message, because the peer still receives our data.
      if (header.credits == 0) return ReceiveResult::violation;
      return post_receive(slot) ? ReceiveResult::nothing : ReceiveResult::broken;
    }
    if (remote_ended_) return ReceiveResult::violation;
    if (header.kind == Kind::end) {
      remote_ended_ = true;
      return post_receive(slot) ? ReceiveResult::end : ReceiveResult::broken;
    }
    // Reject a data message for which the peer had no credit.
    if (held_ + owed_ >= layout_.credits) return ReceiveResult::violation;
    held_ += 1;
    RSL_IF_CONTRACTS(owners_[slot] = Owner::reader);
    return ReceiveResult::data;
  }

  /** Reposts a message's slot. Its credit is returned with a later message. */
  bool release(uint32_t slot) {
    RSL_CONTRACT(slot < owners_.size() && owners_[slot] == Owner::reader,
                 "rdma-lane-3: only the slot of a delivered message is released, and only once");
    RSL_IF_CONTRACTS(owners_[slot] = Owner::lane);
    held_ -= 1;
    owed_ += 1;
    return post_receive(slot);
  }

  /**
   * Sends a credit message once we owe the peer at least half its credits. Smaller amounts are
   * returned in the headers of other messages. Returns false if sending fails.
   */
  bool return_credits() {
    // Leave the last send slot for the end message, which cannot wait for a completion.
    if (owed_ * 2 < layout_.credits || free_sends() <= 1) return true;
    counts_->credit_messages += 1;
    return post(Kind::credit, 0);
  }

  /** Completes send `number` and all earlier sends. Returns true if `number` is our end message. */
  bool on_send_complete(uint32_t number) {
    const uint64_t completed = (number + 1 - tail_) & number_mask;
    if (completed <= head_ - tail_) tail_ += completed;
    return local_ended_ && number == end_number_;
  }

  uint8_t *receive_slot(uint32_t slot) const { return memory_ + size_t{slot} * layout_.slot_bytes; }
  uint32_t credits() const { return credits_; }
  uint32_t held() const { return held_; }

  static constexpr uint32_t generation_step = 0x10000;
  // The ID of an RDMA work request holds `token` in its high 32 bits. The low 32 bits hold either
  // the sequence number of a send, or `receive_flag` plus the slot of a receive.
  static constexpr uint32_t number_mask = 0x7fffffff;
  static constexpr uint64_t receive_flag = 0x80000000;

 private:
  /** Posting a request returns its error number, which some providers negate. */
  static bool check_posted(int result) {
    if (result != 0) errno = std::abs(result);
    return result == 0;
  }

  uint32_t free_sends() const { return layout_.sends() - static_cast<uint32_t>(head_ - tail_); }
  uint8_t *next_send_slot() const {
    // In memory, the send slots follow the receive slots.
    return receive_slot(layout_.receives() + static_cast<uint32_t>(head_ % layout_.sends()));
  }

  bool post(Kind kind, uint32_t payload) {
    RSL_CONTRACT(kind != Kind::data || credits_ > 0,
                 "rdma-lane-4: a data message is sent only with a credit");
    RSL_CONTRACT(kind == Kind::credit || !local_ended_,
                 "rdma-lane-5: only credit messages follow the end message");
    RSL_CONTRACT(head_ - tail_ < layout_.sends(),
                 "rdma-lane-6: a send slot is reused only after its send has completed");
    RSL_CONTRACT(count_slots(Owner::device) + held_ == layout_.receives(),
                 "rdma-lane-7: a credit is returned only after its slot is posted again");
    RSL_CONTRACT(Header::bytes + payload <= layout_.slot_bytes &&
                     next_send_slot() >= receive_slot(layout_.receives()) &&
                     next_send_slot() < memory_ + layout_.lane_bytes(),
                 "rdma-lane-8: a message lies in one of the lane's registered send slots");
    Header{kind, static_cast<uint16_t>(owed_)}.write(next_send_slot());
    ibv_sge sge = {reinterpret_cast<uintptr_t>(next_send_slot()), Header::bytes + payload, lkey_};
    ibv_send_wr work = {};
    work.wr_id = uint64_t{token} << 32 | (head_ & number_mask);
    work.sg_list = &sge;
    work.num_sge = 1;
    work.opcode = IBV_WR_SEND;
    const bool is_signaled = head_ % Layout::signal_every == Layout::signal_every - 1;
    if (is_signaled || kind == Kind::end) work.send_flags |= IBV_SEND_SIGNALED;
    if (sge.length <= inline_bytes_) work.send_flags |= IBV_SEND_INLINE;
    ibv_send_wr *bad_work = nullptr;
    if (!check_posted(ibv_post_send(id->qp, &work, &bad_work))) return false;
    counts_->messages_out += 1;
    head_ += 1;
    owed_ = 0;
    return true;
  }

  bool post_receive(uint32_t slot) {
    RSL_CONTRACT(slot < owners_.size() && owners_[slot] == Owner::lane,
                 "rdma-lane-9: a slot is not posted while the device or the reader has it");
    RSL_IF_CONTRACTS(owners_[slot] = Owner::device);
    ibv_sge sge = {reinterpret_cast<uintptr_t>(receive_slot(slot)), layout_.slot_bytes, lkey_};
    ibv_recv_wr work = {};
    work.wr_id = uint64_t{token} << 32 | receive_flag | slot;
    work.sg_list = &sge;
    work.num_sge = 1;
    ibv_recv_wr *bad_work = nullptr;
    return check_posted(ibv_post_recv(id->qp, &work, &bad_work));
  }

  Counts *counts_ = nullptr;
  uint8_t *memory_ = nullptr;
  uint32_t lkey_ = 0;
  Layout layout_ = {};
  uint32_t inline_bytes_ = 0;
  /** Our remaining send credits, and the total that the peer granted. */
  uint32_t credits_ = 0;
  uint32_t credits_max_ = 0;
  uint32_t payload_max_ = 0;
  /** `owed_` counts credits not yet returned. `held_` counts received messages not yet released. */
  uint32_t owed_ = 0;
  uint32_t held_ = 0;
  /** `head_` counts posted sends, and `tail_` completed sends. The send slots form a ring. */
  uint64_t head_ = 0;
  uint64_t tail_ = 0;
  bool send_blocked_ = false;
  bool remote_ended_ = false;
  bool local_ended_ = false;
  /** The sequence number of the send that carried our end message. */
  uint64_t end_number_ = 0;

#ifdef RSL_CONTRACTS
  /** Who may access a receive slot. The reader has it from a data message until `release`. */
  enum class Owner { lane, device, reader };
  std::vector<Owner> owners_;
  size_t count_slots(Owner owner) const {
    return std::count(owners_.begin(), owners_.end(), owner);
  }
#endif
};

}  // namespace rsl
