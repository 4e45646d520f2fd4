SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET transaction_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.quorumlog_outbox (
    id bigint NOT NULL,
    uid uuid DEFAULT gen_random_uuid() NOT NULL,
    queue text NOT NULL,
    fields jsonb,
    run_at timestamp with time zone,
    job_key text,
    cancel boolean DEFAULT false NOT NULL,
    bytes integer GENERATED ALWAYS AS (octet_length((fields)::text)) STORED,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    error text,
    CONSTRAINT cancel_needs_job_key CHECK (((job_key IS NOT NULL) OR (NOT cancel))),
    CONSTRAINT fields_are_an_object CHECK (COALESCE((jsonb_typeof(fields) = 'object'::text), cancel)),
    CONSTRAINT fields_have_under_a_million_bytes CHECK ((bytes < 1000000)),
    CONSTRAINT job_at_and_job_key_are_reserved CHECK ((((fields -> 'job-at'::text) IS NULL) AND ((fields -> 'job-key'::text) IS NULL))),
    CONSTRAINT job_key_has_1_to_1024_bytes CHECK (((octet_length(job_key) >= 1) AND (octet_length(job_key) <= 1024))),
    CONSTRAINT queue_has_1_to_256_bytes CHECK (((octet_length(queue) >= 1) AND (octet_length(queue) <= 256))),
    CONSTRAINT run_at_is_before_the_year_5138 CHECK ((run_at < '5138-01-01 00:00:00+00'::timestamp with time zone))
);

ALTER TABLE public.quorumlog_outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.quorumlog_outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.quorumlog_outbox_position (
    only_row boolean DEFAULT true NOT NULL,
    version integer DEFAULT 1 NOT NULL,
    receipts text DEFAULT ('outbox:'::text || replace((gen_random_uuid())::text, '-'::text, ''::text)) NOT NULL,
    "position" text DEFAULT '0-0'::text NOT NULL,
    total_bytes bigint DEFAULT 0 NOT NULL,
    relay_seen_at timestamp with time zone,
    problem text,
    held jsonb DEFAULT '{}'::jsonb NOT NULL,
    CONSTRAINT quorumlog_outbox_position_only_row_check CHECK (only_row)
);

COPY public.quorumlog_outbox (id, uid, queue, fields, run_at, job_key, cancel, created_at, error) FROM stdin;
16	9c088162-fa15-431d-9f0d-9cedb8e480c5	missing	{"n": "held"}	\N	\N	f	2027-01-05 14:02:07.476272+00	\N
17	9bead355-be55-45f8-9207-088b2a70d8f9	JAVA:scheduled	{"n": "failed"}	\N	\N	f	2027-01-05 14:02:07.476621+00	'JAVA:scheduled' holds receipts or scheduled jobs, and is not a queue
18	dbb3d6ee-effb-45b6-8a93-52d1e515740e	JAVA	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:11.858351+00	\N
19	15dfd824-6d32-47e3-9260-6a9ed2d31f59	JAVA	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:11.86572+00	\N
20	96ebb420-acdb-4053-9a4d-0e1cd91fc492	JAVA	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:11.868283+00	\N
21	df1c5f30-c4ec-42b9-9322-a39a8560c6fa	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:11.869838+00	\N
22	76173ae3-741e-461c-86fd-0b4e8c9022f1	JAVA	\N	\N	canceled	t	2027-01-05 14:02:11.872558+00	\N
23	84766f98-b260-418c-ba75-a87f930ae638	PYTHON	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:12.887464+00	\N
24	9bfa23d6-8b70-4de0-9d51-618fcaeee895	PYTHON	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:12.888695+00	\N
25	498c678a-3914-46be-8f76-388eb6062c17	PYTHON	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:12.889222+00	\N
26	71c9c141-c7f5-48c4-a8e9-a3d34e1a74fc	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:12.889578+00	\N
27	713d93cd-8455-462a-8e97-6e1d265a1525	PYTHON	\N	\N	canceled	t	2027-01-05 14:02:12.890662+00	\N
28	3c0fcbff-1c4f-4492-a4b2-e0545b960172	JAVASCRIPT	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:14.294325+00	\N
29	f71b722c-91c9-4d6b-a694-9a4f29ce73c7	JAVASCRIPT	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:14.307262+00	\N
30	8168efee-80b0-4428-8138-dbe90cd1e267	JAVASCRIPT	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:14.318719+00	\N
31	08d6d637-c3fb-465c-bdb9-927d6ab51ce9	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:14.320184+00	\N
32	f6457d80-a3bc-4113-a452-135c40815297	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 14:02:14.324847+00	\N
33	6a4dd8f5-5297-49f6-a72f-c79e379ce044	JAVA	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:18.852111+00	\N
34	354635f3-ac9a-4683-ae89-5eb84555db06	JAVA	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:18.853895+00	\N
35	d799ec44-349b-4032-b1f3-55735b64ab9c	JAVA	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:18.859819+00	\N
36	661ed43d-fb87-490d-9eaf-f2cd807e59ae	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:18.86069+00	\N
37	6ea25c81-1b3c-45e8-8efa-0ffcb788f42c	JAVA	\N	\N	canceled	t	2027-01-05 14:02:18.861132+00	\N
38	4357375a-ee76-477a-b26b-67befe16bf8f	PYTHON	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:19.843875+00	\N
39	78482f16-35dc-4b42-baae-abc971a376dc	PYTHON	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:19.845345+00	\N
40	3adb2027-a6c7-4839-8f0e-787102871224	PYTHON	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:19.846238+00	\N
41	15ddecb8-0952-4fe6-9943-1d24c8be2572	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:19.846635+00	\N
42	97be2ed5-e5f9-4992-b858-1033f7a95894	PYTHON	\N	\N	canceled	t	2027-01-05 14:02:19.846885+00	\N
43	a4ff7c08-e82f-47e1-99b2-3e8ea6d5b5ad	JAVASCRIPT	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:20.840115+00	\N
44	c657b29b-04b3-4eb3-82ad-fd52fee239c5	JAVASCRIPT	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:20.842261+00	\N
45	ba86c833-2358-4d75-a97a-f3c62dc06421	JAVASCRIPT	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:20.845874+00	\N
46	bd1ebc34-adf0-4c55-83b3-01b13d2d0341	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:20.847976+00	\N
47	489fcd0b-8fa0-47f8-9247-9a56554863e7	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 14:02:20.851088+00	\N
\.

COPY public.quorumlog_outbox_position (only_row, version, receipts, "position", total_bytes, relay_seen_at, problem, held) FROM stdin;
t	1	outbox:9cf9d156c7304829a3bfed424a41cada	1799157730137-0	490	2027-01-05 14:02:17.503738+00	the database has ignored the deletion of sent rows, or the new position; remove any trigger or rule from the outbox's tables	{"missing": "the stream 'missing' does not exist; declare the queue, or run: queue create missing --scheduled"}
\.

SELECT pg_catalog.setval('public.quorumlog_outbox_id_seq', 47, true);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.quorumlog_outbox_position
    ADD CONSTRAINT quorumlog_outbox_position_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_uid_key UNIQUE (uid);

CREATE INDEX quorumlog_outbox_keys ON public.quorumlog_outbox USING btree (queue, job_key, id) WHERE (job_key IS NOT NULL);
