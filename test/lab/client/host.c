// Preloaded into a consumer, so that it connects from the loopback address in CONSUMER_HOST. Kafka then shows each
// process on a host of its own, as in production. Neither client library has a setting for that.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// A frozen consumer wouldn't notice the end of its input, and would outlive a lab that is killed.
__attribute__((constructor)) static void end_with_the_lab(void) { prctl(PR_SET_PDEATHSIG, SIGKILL); }

int connect(int fd, const struct sockaddr *to, socklen_t size) {
    struct sockaddr_in from = {.sin_family = AF_INET};
    const char *host = getenv("CONSUMER_HOST");
    if (to->sa_family == AF_INET && host && inet_pton(AF_INET, host, &from.sin_addr) == 1) {
        bind(fd, (struct sockaddr *)&from, sizeof from);
    }
    return syscall(SYS_connect, fd, to, size);
}
