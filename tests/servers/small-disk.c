// Preloaded into Inquest: while the file named by DISK_SIZE_FILE exists, the folder DISK_FOLDER holds only as many bytes as it says.
// Unlike with full-disk.c, removing a file makes room.

#define _GNU_SOURCE
#include <errno.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static __thread long long used;

static int add_size(const char *path, const struct stat *file, int kind) {
  if (kind == FTW_F) used += file->st_size;
  return 0;
}

static int lacks_room(int fd, size_t count, off64_t offset) {
  struct stat file;
  if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode)) return 0;
  long long growth = (offset < 0 ? file.st_size : offset) + (long long)count - file.st_size, size;
  FILE *setting = growth > 0 ? fopen(getenv("DISK_SIZE_FILE"), "r") : NULL;
  if (!setting) return 0;
  int is_limited = fscanf(setting, "%lld", &size) == 1;
  fclose(setting);
  used = 0;
  ftw(getenv("DISK_FOLDER"), add_size, 8);
  if (!is_limited || used + growth <= size) return 0;
  errno = ENOSPC;
  return 1;
}

ssize_t write(int fd, const void *bytes, size_t count) {
  return lacks_room(fd, count, -1) ? -1 : syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  return lacks_room(fd, count, offset) ? -1 : syscall(SYS_pwrite64, fd, bytes, count, offset);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t offset) {
  return pwrite64(fd, bytes, count, offset);
}
