// SPDX-License-Identifier: GPL-2.0
/*
 * A client of NATS JetStream (libnats-dev), which connects to the server on its own host:
 *
 *	publisher create	add a stream with three replicas, and print its leader's name
 *	publisher WINDOW FILE	publish each line of the file asynchronously
 *
 * Publishing succeeds once the stream has grown by all lines, and both followers have them.
 */
#include <nats/nats.h>
#include <string.h>

#include "../times.h"

#define STREAM "s"		/* also its subject */
#define REPLICAS 3
#define WAIT_MS 30000
#define RETRY_MS 100

static void check(natsStatus status, const char *what)
{
	if (status == NATS_OK)
		return;
	fprintf(stderr, "%s: %s\n", what, nats_GetLastError(NULL) ?: natsStatus_GetText(status));
	exit(1);
}

static void on_refusal(jsCtx *js, jsPubAckErr *error, void *context)
{
	(void)js;
	(void)context;
	fprintf(stderr, "the stream refused a line: %s\n", error->ErrText);
	exit(1);
}

static jsCtx *connect_locally(unsigned int window)
{
	natsConnection *connection;
	jsOptions options;
	jsCtx *js;

	check(natsConnection_ConnectTo(&connection, "nats://127.0.0.1:4222"), "connect");
	jsOptions_Init(&options);
	options.PublishAsync.MaxPending = window;
	options.PublishAsync.StallWait = WAIT_MS;
	options.PublishAsync.ErrHandler = on_refusal;
	check(natsConnection_JetStream(&js, connection, &options), "JetStream");
	return js;
}

static bool is_replicated(const jsClusterInfo *cluster)
{
	if (!cluster || !cluster->Leader || cluster->ReplicasLen != REPLICAS - 1)
		return false;
	for (int i = 0; i < cluster->ReplicasLen; i++)
		if (!cluster->Replicas[i]->Current || cluster->Replicas[i]->Lag)
			return false;
	return true;
}

/* Waits until no follower lags. */
static jsStreamInfo *replicated_stream(jsCtx *js)
{
	jsStreamInfo *info;

	for (unsigned int ms = 0; ms < WAIT_MS; ms += RETRY_MS) {
		check(js_GetStreamInfo(&info, js, STREAM, NULL, NULL), "stream");
		if (is_replicated(info->Cluster))
			return info;
		jsStreamInfo_Destroy(info);
		nats_Sleep(RETRY_MS);
	}
	fputs("a follower of the stream lags\n", stderr);
	exit(1);
}

static void create(jsCtx *js)
{
	jsStreamConfig config;

	jsStreamConfig_Init(&config);
	config.Name = STREAM;
	config.Storage = js_FileStorage;
	config.Replicas = REPLICAS;
	check(js_AddStream(NULL, js, &config, NULL, NULL), "add the stream");
	puts(replicated_stream(js)->Cluster->Leader);
}

static void publish(jsCtx *js, const char *path)
{
	uint64_t expected = replicated_stream(js)->State.Msgs;
	jsPubOptions wait = { .MaxWait = WAIT_MS };
	FILE *file = fopen(path, "r");
	char *line = NULL;
	size_t size = 0;
	ssize_t length;

	if (!file)
		die(path);
	for (; (length = getline(&line, &size, file)) > 0; expected++)
		check(js_PublishAsync(js, STREAM, line, length - 1, NULL), "publish");
	check(js_PublishAsyncComplete(js, &wait), "acknowledgments");
	if (replicated_stream(js)->State.Msgs != expected) {
		fputs("the stream has not grown by the number of lines\n", stderr);
		exit(1);
	}
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], "create")) {
		create(connect_locally(1));
	} else if (argc == 3 && atoi(argv[1]) > 0) {
		publish(connect_locally(atoi(argv[1])), argv[2]);
	} else {
		fputs("publisher create | WINDOW FILE\n", stderr);
		return 2;
	}
	return 0;
}
