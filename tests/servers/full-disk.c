// Preloaded into the server: while the file named by DISK_FULL_FLAG exists, writes to files and to the log fail with ENOSPC.
// Unlike a small file system, this needs no privileges.

#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_full(int fd) {
  struct stat file;
  int on_disk = fd == STDERR_FILENO || (fstat(fd, &file) == 0 && S_ISREG(file.st_mode));
  if (!on_disk || access(getenv("DISK_FULL_FLAG"), F_OK) != 0) return 0;
  errno = ENOSPC;
  return 1;
}

ssize_t write(int fd, const void *bytes, size_t count) {
  return is_full(fd) ? -1 : syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  return is_full(fd) ? -1 : syscall(SYS_pwrite64, fd, bytes, count, offset);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t offset) {
  return pwrite64(fd, bytes, count, offset);
}
