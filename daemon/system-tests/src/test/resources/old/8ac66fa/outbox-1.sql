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

CREATE FUNCTION public.quorumlog_send(job text) RETURNS text
    LANGUAGE sql
    SET search_path TO '$user', 'public'
    AS $$
  WITH request AS MATERIALIZED (
    SELECT * FROM jsonb_to_record(job::jsonb) AS members (
      version int, nonce text, transaction text,
      queue text, fields text, run_at timestamptz, delay_ms bigint, job_key text, cancel boolean)
  ), inserted AS (
    INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
    SELECT queue, fields::jsonb, coalesce(run_at, clock_timestamp() + delay_ms * interval '1 millisecond'), job_key, cancel
    FROM request
    WHERE transaction = pg_current_xact_id()::text
    RETURNING 'inserted'::text AS reply
  )
  SELECT CASE version
    WHEN 1 THEN 'quorumlog:1:' || nonce || ':' || coalesce((SELECT reply FROM inserted), pg_current_xact_id()::text)
    -- A function in SQL has no RAISE, so a failing cast reports the error.
    ELSE concat('the request has version ', quote_nullable(version), ', not 1: pass the argument of the callback unchanged, ',
      'or update this function with outbox schema --function')::int::text
  END
  FROM request
$$;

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
16	8da10022-9026-478e-b6a3-3770d20b3950	missing	{"n": "held"}	\N	\N	f	2027-01-05 14:02:07.995927+00	\N
17	3935e8aa-04c4-4640-9901-c043b30264bc	JAVA:scheduled	{"n": "failed"}	\N	\N	f	2027-01-05 14:02:07.996228+00	'JAVA:scheduled' holds receipts or scheduled jobs, and is not a queue
18	5acefc60-471c-4c49-8eda-fe08d68847a2	JAVA	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:12.226169+00	\N
19	577bd7df-b610-409f-8d61-76a7f28d1268	JAVA	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:12.231343+00	\N
20	ec63bc55-98d9-497b-92cb-b80c3e9d2695	JAVA	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:12.233347+00	\N
21	081006c0-2649-4dc5-bad4-04cc82881937	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:12.234651+00	\N
22	4bfe87fa-f97e-401d-b6ff-6d1f0320163d	JAVA	\N	\N	canceled	t	2027-01-05 14:02:12.235248+00	\N
23	82746199-92cb-4454-9997-4443de3dcd2f	PYTHON	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:13.201456+00	\N
24	a4eeeda2-3199-436d-a0d4-9e0564ddb879	PYTHON	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:13.202535+00	\N
25	462658f2-958a-4bb1-bfb4-f0388f74a620	PYTHON	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:13.202982+00	\N
26	3f195eb0-9232-4089-84d7-d6a17d365f5b	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:13.203616+00	\N
27	fecdaee4-3486-4052-94d0-2cc5772bdc6e	PYTHON	\N	\N	canceled	t	2027-01-05 14:02:13.203886+00	\N
28	6fa9bc41-6215-4f5f-ac85-ef784524270e	JAVASCRIPT	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:14.842671+00	\N
29	a06d0532-12d2-4003-9af3-08d0271a1cae	JAVASCRIPT	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:14.847211+00	\N
30	57a31f71-1f8b-4879-b31e-7241c986d34f	JAVASCRIPT	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:14.853722+00	\N
31	3a9e9ae7-3bbf-4700-821e-96b1850a64bc	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:14.854822+00	\N
32	873b6d1d-73de-41d6-aa8c-7f517cff09f0	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 14:02:14.855517+00	\N
33	4081ae0b-a80c-4d19-a070-9630a224a941	JAVA	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:19.705036+00	\N
34	97e31b32-2d7e-4228-8adf-301dc8c4b464	JAVA	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:19.714972+00	\N
35	08dd4ed3-9a8e-4e56-a156-7154dbe895d4	JAVA	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:19.71874+00	\N
36	5f531f35-a68d-4b3d-b1f3-76fbe382f273	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:19.721875+00	\N
37	f64a0ad6-b77e-459b-a709-953c2a308729	JAVA	\N	\N	canceled	t	2027-01-05 14:02:19.726659+00	\N
38	8e2dc938-ce80-4622-8c85-3757e2a09267	PYTHON	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:20.421527+00	\N
39	96dfb623-2d03-4765-a4b1-8f1f1dcb6572	PYTHON	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:20.425004+00	\N
40	673b587c-2769-4bcd-a2c3-75651c007c5b	PYTHON	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:20.426796+00	\N
41	dc8c9707-028f-4b1f-a51b-397bc3ba7e11	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:20.427272+00	\N
42	bcd95223-3753-4091-8c1f-5925757def28	PYTHON	\N	\N	canceled	t	2027-01-05 14:02:20.427523+00	\N
43	b0db22ab-1de5-4de8-8a10-179fee7347a0	JAVASCRIPT	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 14:02:21.437224+00	\N
44	8b362c1c-6e5b-4ee2-bb36-36c1edf13a34	JAVASCRIPT	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 14:02:21.439747+00	\N
45	cecdf502-54fe-4099-af77-f20614329f19	JAVASCRIPT	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 14:02:21.441042+00	\N
46	942bec7c-3643-4d90-913a-b978cf7059d6	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 14:02:21.441713+00	\N
47	0aa01761-7c05-4131-af17-d789a9145215	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 14:02:21.442843+00	\N
\.

COPY public.quorumlog_outbox_position (only_row, version, receipts, "position", total_bytes, relay_seen_at, problem, held) FROM stdin;
t	1	outbox:816c54bbb2004fa79db7739a2dc26da7	1799157730667-0	490	2027-01-05 14:02:18.536818+00	the database has ignored the deletion of sent rows, or the new position; remove any trigger or rule from the outbox's tables	{"missing": "the stream 'missing' does not exist; declare the queue, or run: queue create missing --scheduled"}
\.

SELECT pg_catalog.setval('public.quorumlog_outbox_id_seq', 47, true);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.quorumlog_outbox_position
    ADD CONSTRAINT quorumlog_outbox_position_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_uid_key UNIQUE (uid);

CREATE INDEX quorumlog_outbox_keys ON public.quorumlog_outbox USING btree (queue, job_key, id) WHERE (job_key IS NOT NULL);
