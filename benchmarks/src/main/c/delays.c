/*
 * delays SYNC_MICROS PACKET_MICROS TUN_DEVICE COMMAND...
 *
 * Runs a command, and delays every fsync and fdatasync of its process tree and every packet that is routed
 * to the TUN device. Syncs are intercepted with seccomp, because Go programs such as etcd bypass libc.
 * Delays overlap: this adds latency, and limits neither IOPS nor bandwidth. Needs Linux 5.5.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/if_tun.h>
#include <linux/seccomp.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { FAILED = 2, CAPACITY = 4096, MAX_PACKET = 9000 };
static const int64_t SECOND = 1000000000;

/* A FIFO queue. All its items have the same delay, so the oldest is due first. */
struct queue {
    int64_t delay_nanos;
    uint64_t head, tail;
    int64_t due_nanos[CAPACITY];
};

static struct queue syncs, packets;
static uint64_t sync_ids[CAPACITY];
static struct packet {
    ssize_t length;
    char bytes[MAX_PACKET];
} packet_data[CAPACITY];

static int64_t now_nanos(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * SECOND + now.tv_nsec;
}

static int has_room(const struct queue *queue) {
    return queue->tail - queue->head < CAPACITY;
}

static void push(struct queue *queue) {
    queue->due_nanos[queue->tail++ % CAPACITY] = now_nanos() + queue->delay_nanos;
}

/* Returns the time until the oldest item is due, or one second if there is none. */
static int64_t nanos_left(const struct queue *queue) {
    if (queue->head == queue->tail) return SECOND;
    int64_t left = queue->due_nanos[queue->head % CAPACITY] - now_nanos();
    return left > 0 ? left : 0;
}

static int open_tun(const char *name) {
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (tun < 0 || ioctl(tun, TUNSETIFF, &request) < 0) err(FAILED, "cannot open the device %s", name);
    return tun;
}

/* Returns a descriptor that reports each sync, which then blocks until it gets a response. */
static int intercept_syncs(void) {
    struct sock_filter rules[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
    int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
    if (listener < 0) err(FAILED, "cannot intercept syncs");
    return listener;
}

static void receive_sync(int listener) {
    struct seccomp_notif call = {0};
    /* Fails if the caller was interrupted or killed in the meantime. */
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
        sync_ids[syncs.tail % CAPACITY] = call.id;
        push(&syncs);
    }
}

static void receive_packets(int tun) {
    while (has_room(&packets)) {
        struct packet *packet = &packet_data[packets.tail % CAPACITY];
        packet->length = read(tun, packet->bytes, MAX_PACKET);
        if (packet->length <= 0) return;
        push(&packets);
    }
}

static void release_due(int listener, int tun) {
    while (nanos_left(&syncs) == 0) {
        struct seccomp_notif_resp response = {
            .id = sync_ids[syncs.head++ % CAPACITY], .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) < 0 && errno != ENOENT)
            err(FAILED, "cannot resume a sync");
    }
    while (nanos_left(&packets) == 0) {
        const struct packet *packet = &packet_data[packets.head++ % CAPACITY];
        if (write(tun, packet->bytes, packet->length) < 0) err(FAILED, "cannot deliver a packet");
    }
}

/* Applies the delays until the command has ended. */
static void serve(int listener, int tun, int command) {
    /* After Ctrl-C, the command still needs disk and network to stop its servers. */
    signal(SIGINT, SIG_IGN);
    signal(SIGTERM, SIG_IGN);
    prctl(PR_SET_TIMERSLACK, 1);
    if (setpriority(PRIO_PROCESS, 0, -20) < 0) warn("delays may be longer under load");
    for (int ended = 0; !ended;) {
        struct pollfd ready[] = {
            {listener, has_room(&syncs) ? POLLIN : 0, 0},
            {tun, has_room(&packets) ? POLLIN : 0, 0},
            {command, POLLIN, 0},
        };
        int64_t to_sync = nanos_left(&syncs), to_packet = nanos_left(&packets);
        int64_t nanos = to_sync < to_packet ? to_sync : to_packet;
        struct timespec timeout = {nanos / SECOND, nanos % SECOND};
        if (ppoll(ready, 3, &timeout, NULL) < 0 && errno != EINTR) err(FAILED, "cannot poll");
        if (ready[0].revents & POLLIN) receive_sync(listener);
        if (ready[1].revents & POLLIN) receive_packets(tun);
        release_due(listener, tun);
        ended = ready[2].revents;
    }
}

int main(int count, char **arguments) {
    if (count < 5) errx(FAILED, "usage: delays SYNC_MICROS PACKET_MICROS TUN_DEVICE COMMAND...");
    syncs.delay_nanos = atoll(arguments[1]) * 1000;
    packets.delay_nanos = atoll(arguments[2]) * 1000;
    int tun = open_tun(arguments[3]);
    int listener = intercept_syncs();
    int command = syscall(SYS_pidfd_open, getpid(), 0);
    if (command < 0) err(FAILED, "cannot watch the command");

    /* The command keeps this process, so that signals and the exit code need no forwarding. */
    pid_t child = fork();
    if (child < 0) err(FAILED, "cannot fork");
    if (child == 0) {
        serve(listener, tun, command);
        return 0;
    }
    execvp(arguments[4], arguments + 4);
    err(FAILED, "cannot run %s", arguments[4]);
}
