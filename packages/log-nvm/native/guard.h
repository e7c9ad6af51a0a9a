// Turns SIGBUS into a return value. Writing to a memory-mapped file raises SIGBUS if the file was
// truncated or the page is bad. Any other SIGBUS has the effect that it would have without this.
#pragma once
#include <atomic>
#include <csetjmp>
#include <csignal>
#include <cstddef>
#include <mutex>

namespace rsl {

class Guard {
 public:
  /** Installs the process's signal handler, unless an earlier call has done so. */
  static void install() {
    std::call_once(once, [] { setHandler(&previous); });
  }

  /**
   * Calls `run`, and returns false if its access to the given memory raised SIGBUS. In that case
   * siglongjmp exits `run`, so `run` must have no locals with destructors. Thread-safe.
   */
  template <class Run>
  static bool tryRun(const char* memory, std::size_t bytes, const Run& run) {
    Access access;
    access.from = memory;
    access.end = memory + bytes;
    // Pass 0 to skip the system call that saves the signal mask. The handler is installed with
    // SA_NODEFER, so the mask never needs restoring.
    if (sigsetjmp(access.target, 0) != 0) {
      current = nullptr;
      return false;
    }
    current = &access;
    std::atomic_signal_fence(std::memory_order_seq_cst);
    run();
    std::atomic_signal_fence(std::memory_order_seq_cst);
    current = nullptr;
    return true;
  }

 private:
  struct Access {
    const char* from;
    const char* end;
    sigjmp_buf target;
  };

  static void setHandler(struct sigaction* replaced) {
    struct sigaction action {};
    action.sa_sigaction = onBusError;
    action.sa_flags = SA_SIGINFO | SA_NODEFER | SA_ONSTACK | SA_RESTART;
    sigaction(SIGBUS, &action, replaced);
  }

  static void onBusError(int signal, siginfo_t* info, void* context) {
    // No instruction causes a signal that a process sends, or the notice of a bad page that the
    // kernel has found by itself. Such a signal does not recur when the handler returns.
    const bool isFault = info->si_code > 0 && info->si_code != BUS_MCEERR_AO;
    if (isFault && current != nullptr) {
      const char* address = static_cast<const char*>(info->si_addr);
      if (address >= current->from && address < current->end) siglongjmp(current->target, 1);
    }
    const struct sigaction action = previous;
    if (action.sa_handler == SIG_IGN && !isFault) return;
    if (action.sa_handler == SIG_DFL || action.sa_handler == SIG_IGN) return endProcess(isFault);
    if ((action.sa_flags & SA_RESETHAND) != 0) previous.sa_handler = SIG_DFL;
    if ((action.sa_flags & SA_SIGINFO) != 0)
      action.sa_sigaction(signal, info, context);
    else
      action.sa_handler(signal);
  }

  /** Takes the default action. A fault does so when its instruction runs again. */
  static void endProcess(bool isFault) {
    std::signal(SIGBUS, SIG_DFL);
    if (isFault) return;
    std::raise(SIGBUS);
    // Process 1, as in a container, survives a signal for which it has no handler.
    setHandler(nullptr);
  }

  static inline std::once_flag once;
  static inline thread_local Access* current = nullptr;
  static inline struct sigaction previous {};
};

}  // namespace rsl
