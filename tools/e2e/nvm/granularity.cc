// Prints one line of JSON about the storage under a file: whether it supports MAP_SYNC, so that
// flushing cache lines is enough to make stores durable, and its libpmem2 store granularity.
#include <fcntl.h>
#include <libpmem2.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>

static constexpr size_t kBytes = 4 << 20;

static int fail(const char* subject, const char* reason) {
  std::fprintf(stderr, "%s: %s\n", subject, reason);
  return 1;
}

static const char* granularityOf(int fd) {
  static const char* const names[] = {"byte", "cache line", "page"};
  pmem2_config* config = nullptr;
  pmem2_source* source = nullptr;
  pmem2_map* map = nullptr;
  if (pmem2_config_new(&config) != 0 || pmem2_source_from_fd(&source, fd) != 0) return nullptr;
  pmem2_config_set_required_store_granularity(config, PMEM2_GRANULARITY_PAGE);
  if (pmem2_map_new(&map, config, source) != 0) return nullptr;
  const char* name = names[pmem2_map_get_store_granularity(map)];
  pmem2_map_delete(&map);
  pmem2_source_delete(&source);
  pmem2_config_delete(&config);
  return name;
}

int main(int argc, char** argv) {
  if (argc != 2) return fail("usage", "granularity FILE");
  const int fd = open(argv[1], O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (fd < 0) return fail(argv[1], std::strerror(errno));
  if (const int error = posix_fallocate(fd, 0, kBytes)) return fail("fallocate", strerror(error));
  const int flags = MAP_SHARED_VALIDATE | MAP_SYNC;
  void* const mapped = mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, flags, fd, 0);
  const bool isSync = mapped != MAP_FAILED;
  if (isSync) munmap(mapped, kBytes);
  const char* const granularity = granularityOf(fd);
  if (granularity == nullptr) return fail("libpmem2", pmem2_errormsg());
  std::printf("{\"mapSync\":%s,\"granularity\":\"%s\"}\n", isSync ? "true" : "false", granularity);
  return close(fd);
}
