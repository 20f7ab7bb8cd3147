-- What a database has after some years. The admin runs this in the database `shop`.
create role readers;
create role grafana login password 'graphs' connection limit 7 valid until '2100-01-01' in role readers;
create role "Odd ""one""; --" bypassrls;
comment on role readers is E'They read;\nCREATE ROLE nothing';
alter role grafana set search_path = reports, public;
alter role shop createdb;
alter role shop set work_mem = '5MB';
grant pg_monitor to grafana;
grant readers to shop with admin option;

alter database shop set timezone = 'Asia/Tokyo';
alter database shop set shop.tenant = 'it''s; a';
alter role grafana in database shop set statement_timeout = '9s';
comment on database shop is E'The shop;\n\\connect DATABASE shop';
revoke connect on database shop from public;
grant connect on database shop to readers;

create schema tools;
create extension dblink schema tools;
create function tools.fold(text) returns text immutable language sql return lower($1);
create function tools.key(text) returns text immutable language plpgsql as 'begin return tools.fold($1); end';
grant usage on schema tools to readers;
create role copier superuser;
create publication changes for all tables with (publish = 'insert');
alter publication changes owner to copier;
create table audit (note text);
insert into audit values ('only for the admin');

set role shop;
create extension pg_trgm;
create table orders (id serial primary key, item text, tenant text default 'a');
create index on orders using gin (item gin_trgm_ops);
create index on orders (tools.key(item));
insert into orders (item) values ('teapot'), ('Éclair');
create schema reports;
create view reports.items as select item from orders;
create function reports.hint() returns text language plpgsql as $$
  begin return 'none'; GRANT SELECT ON orders TO ghost; end $$;
grant usage on schema reports to readers;
grant select on orders, reports.items to readers, "Odd ""one""; --";
alter default privileges grant select on tables to readers;
create policy everything on orders to readers using (tenant = 'a');
alter table orders enable row level security, force row level security;
create materialized view totals as select count(*) from orders;
select lo_from_bytea(4242, 'a picture');
grant select on large object 4242 to grafana;
reset role;

create function tools.note() returns event_trigger language plpgsql security definer as $$
  begin insert into public.audit values (tg_tag); end $$;
create event trigger notes on ddl_command_end execute function tools.note();
comment on event trigger notes is 'Notes each migration';
