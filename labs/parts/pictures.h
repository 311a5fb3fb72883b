/* pictures.h - the labs' pictures (lab_picture.h). One that several labs use is defined in this folder, and any other
 * in its lab's folder. */
#ifndef DLAB_PICTURES_H
#define DLAB_PICTURES_H

#include "lab_picture.h"

extern const struct lab_picture bank_picture, broadcast_picture, cap_picture, counter_picture, crdt_picture,
	echo_picture, ids_picture, kademlia_picture, kafka_picture, kv_history_picture, kv_replicas_picture,
	lamport_picture, mapreduce_picture, membership_picture, pbft_picture, raft_picture, shard_picture, sockets_picture,
	raft_kv_picture, vector_picture;

/* The table of a key-value store, and the handler that fills it. */
enum { KV_TABLE = 1 };
#define KV_TABLE_FORM [KV_TABLE] = { "What clients last wrote or read through each node", "key", ROWS_NODE_STATE }
void kv_picture_reply(const struct observation *);

#endif
