// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl inspect --udev: the properties that udev/61-paxos.rules imports for a journal.
 *
 * udev runs this for every block device, at any time.  It therefore reads little, and neither
 * locks the device nor opens it exclusively, which would make a concurrent start fail.
 */
#include <stdio.h>

#include "../cli/output.h"
#include "../cli/text.h"
#include "device.h"
#include "udev.h"

int udev_identify(const char *path)
{
	char cluster[UUID_TEXT_MAX], disk[UUID_TEXT_MAX], name[32];
	struct device_label label;
	int code;

	if (!device_label(path, &label))
		return fail(EXIT_MISSING, "no readable paxos superblock on %s", path);
	code = device_check_not_reused(path);
	if (code)
		return code;
	text_uuid(label.cluster, cluster);
	text_uuid(label.disk, disk);
	snprintf(name, sizeof(name), "paxos-%.8s-%u", cluster, label.node);
	printf("ID_FS_TYPE=paxos\nID_FS_USAGE=other\n");
	printf("ID_FS_UUID=%s\nID_FS_UUID_ENC=%s\n", disk, disk);
	printf("ID_FS_LABEL=%s\nID_FS_LABEL_ENC=%s\n", name, name);
	printf("PAXOS_CLUSTER=%s\nPAXOS_NODE=%u\n", cluster, label.node);
	return EXIT_DONE;
}
