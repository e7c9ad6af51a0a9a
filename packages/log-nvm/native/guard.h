// Turns SIGBUS into a return value. Writing to a memory-mapped file raises SIGBUS if the file was
// truncated or the page is bad.
#pragma once
#include <csetjmp>
#include <csignal>
#include <mutex>

namespace rsl {

class Guard {
 public:
  /**
   * Calls `run`, and returns false if it raised SIGBUS. In that case siglongjmp exits `run`, so
   * `run` must have no locals with destructors. Thread-safe.
   */
  template <class Run>
  static bool tryRun(Run& run) {
    static std::once_flag once;
    std::call_once(once, install);
    sigjmp_buf target;
    // Pass 0 to skip the system call that saves the signal mask. The handler is installed with
    // SA_NODEFER, so the mask never needs restoring.
    if (sigsetjmp(target, 0) != 0) {
      jumpTarget = nullptr;
      return false;
    }
    jumpTarget = &target;
    run();
    jumpTarget = nullptr;
    return true;
  }

 private:
  static void install() {
    struct sigaction action {};
    action.sa_sigaction = onBusError;
    action.sa_flags = SA_SIGINFO | SA_NODEFER;
    sigaction(SIGBUS, &action, &previous);
  }

  static void onBusError(int signal, siginfo_t* info, void* context) {
    if (jumpTarget != nullptr) siglongjmp(*jumpTarget, 1);
    // The signal arose outside `tryRun`, so pass it to the previous handler. If there was none,
    // uninstall this handler. The faulting instruction then runs again and kills the process.
    if ((previous.sa_flags & SA_SIGINFO) != 0)
      previous.sa_sigaction(signal, info, context);
    else if (previous.sa_handler == SIG_DFL || previous.sa_handler == SIG_IGN)
      sigaction(SIGBUS, &previous, nullptr);
    else
      previous.sa_handler(signal);
  }

  static inline thread_local sigjmp_buf* jumpTarget = nullptr;
  static inline struct sigaction previous {};
};

}  // namespace rsl
