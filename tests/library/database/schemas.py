# SPDX-License-Identifier: GPL-2.0
"""Schemas and transactions in the style of common frameworks and sample databases.

Each line is a transaction, unless it is indented. ";;" separates statements. "!" marks a
transaction that must fail, and "~" one that runs without foreign keys.
"""

DJANGO = """
CREATE TABLE "django_migrations" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT,
    "app" varchar(255) NOT NULL, "applied" datetime NOT NULL DEFAULT
    (STRFTIME('%Y-%m-%d %H:%M:%f', 'NOW')))
CREATE TABLE "shop_user" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT,
    "name" varchar(150) NOT NULL UNIQUE, "active" bool NOT NULL, "temp" real NULL,
    "profile" text NULL CHECK ((JSON_VALID("profile") OR "profile" IS NULL)));;
    CREATE TABLE "shop_order" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT,
    "user_id" bigint NOT NULL REFERENCES "shop_user" ("id") DEFERRABLE INITIALLY DEFERRED);;
    CREATE INDEX "shop_order_user_id" ON "shop_order" ("user_id");;
    INSERT INTO "django_migrations" ("app") VALUES ('shop') RETURNING "id", "applied"
INSERT INTO "shop_order" ("user_id") VALUES (1);;
    INSERT INTO "shop_user" ("name", "active", "profile") VALUES ('ann', 1, '{}') RETURNING "id"
! INSERT INTO "shop_order" ("user_id") VALUES (9) RETURNING "id"
! DELETE FROM "shop_user"
! UPDATE "shop_user" SET "profile" = '{'
ALTER TABLE "shop_order" ADD COLUMN "count" integer unsigned NULL CHECK ("count" >= 0)
! UPDATE "shop_order" SET "count" = -1
! ALTER TABLE "shop_order" ADD COLUMN "price" integer DEFAULT 0 CHECK ("price" > 0)
ALTER TABLE "shop_user" DROP COLUMN "temp";; ALTER TABLE "shop_user" RENAME "id" TO "key";;
    ALTER TABLE "shop_user" RENAME "key" TO "id"
~ CREATE TABLE "new__shop_user" ("id" integer NOT NULL PRIMARY KEY AUTOINCREMENT,
    "name" varchar(200) NOT NULL UNIQUE);;
    INSERT INTO "new__shop_user" SELECT "id", "name" FROM "shop_user";; DROP TABLE "shop_user";;
    ALTER TABLE "new__shop_user" RENAME TO "shop_user"
INSERT INTO "shop_user" ("name") VALUES ('bob');; DELETE FROM "shop_user" WHERE "name" = 'bob'
INSERT INTO "shop_user" ("name") VALUES ('cy') RETURNING "id"
DELETE FROM "shop_order";; UPDATE "sqlite_sequence" SET "seq" = 0 WHERE "name" IN ('shop_order')
INSERT INTO "shop_order" ("user_id") VALUES (3) RETURNING "id"
"""

RAILS = """
CREATE TABLE IF NOT EXISTS "schema_migrations" ("version" varchar NOT NULL PRIMARY KEY)
CREATE TABLE IF NOT EXISTS "schema_migrations" ("version" varchar NOT NULL PRIMARY KEY)
CREATE TABLE "posts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "title" varchar,
    "created_at" datetime(6) DEFAULT CURRENT_TIMESTAMP NOT NULL, "day" date DEFAULT CURRENT_DATE,
    "slug" varchar GENERATED ALWAYS AS (lower("title")) STORED);;
    CREATE TABLE "comments" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "body" text,
    "post_id" integer NOT NULL, CONSTRAINT "fk_rails_1" FOREIGN KEY ("post_id")
    REFERENCES "posts" ("id") ON DELETE CASCADE);;
    CREATE UNIQUE INDEX "index_posts_on_slug" ON "posts" ("slug") WHERE "slug" != ''
INSERT INTO "posts" ("title") VALUES ('One'), ('Two');; SELECT changes();;
    INSERT INTO "comments" ("post_id", "body") VALUES (last_insert_rowid(), 'a'), (1, 'b')
! INSERT INTO "comments" ("post_id") VALUES (3)
INSERT INTO "posts" ("id", "title") VALUES (1, 'First') ON CONFLICT ("id") DO UPDATE SET
    "title" = excluded."title", "created_at" = STRFTIME('%Y-%m-%d %H:%M:%f', 'NOW') RETURNING *
~ CREATE TABLE "aposts" AS SELECT "id", "title" FROM "posts";; DROP TABLE "posts";;
    CREATE TABLE "posts" ("id" integer PRIMARY KEY AUTOINCREMENT NOT NULL, "title" text NOT NULL);;
    INSERT INTO "posts" SELECT * FROM "aposts";; DROP TABLE "aposts"
SELECT count(*) FROM "comments";; DELETE FROM "posts" WHERE "id" = 2;; SELECT * FROM "comments"
DELETE FROM sqlite_sequence WHERE name = 'posts'
"""

MUSIC_STORE = """
DROP TABLE IF EXISTS [Staff];; CREATE TABLE [Staff] ([StaffId] INTEGER PRIMARY KEY AUTOINCREMENT
    NOT NULL, [Name] NVARCHAR(20) NOT NULL, [Boss] INTEGER, [Hired] DATETIME,
    FOREIGN KEY ([Boss]) REFERENCES [Staff] ([StaffId]) ON DELETE SET NULL ON UPDATE CASCADE)
CREATE TABLE [Entry] ([ListId] INTEGER NOT NULL, [SongId] INTEGER NOT NULL,
    CONSTRAINT [PK_Entry] PRIMARY KEY ([ListId], [SongId]), FOREIGN KEY ([SongId])
    REFERENCES [Song] ([SongId]) ON DELETE NO ACTION ON UPDATE NO ACTION) WITHOUT ROWID
CREATE TABLE [Song] ([SongId] INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL,
    [Title] NVARCHAR(200) NOT NULL, [Price] NUMERIC(10,2) NOT NULL, [Cover] BLOB)
INSERT INTO [Song] ([Title], [Price], [Cover]) VALUES ('Água', 0.99, x'00ff'), ('歌', 1, NULL)
INSERT INTO [Entry] VALUES (1, 1), (1, 2)
! INSERT INTO [Entry] VALUES (2, 1), (2, 3)
! DROP TABLE [Song]
INSERT INTO [Staff] ([Name], [Boss], [Hired]) VALUES ('A', NULL, datetime('2002-08-14')),
    ('B', 1, date('2020-01-31', '+1 month')), ('C', 2, datetime(1e9, 'unixepoch'))
UPDATE [Staff] SET [StaffId] = 10 WHERE [StaffId] = 1;; DELETE FROM [Staff] WHERE [Name] = 'B'
SELECT *, strftime('%Y', [Hired]), julianday([Hired]), time([Hired]) FROM [Staff]
DROP TABLE [Staff]
"""

RENTAL_STORE = """
CREATE TABLE movie (movie_id INTEGER NOT NULL, title VARCHAR(255) NOT NULL, rating VARCHAR(10)
    DEFAULT 'G', changed TIMESTAMP NOT NULL, PRIMARY KEY (movie_id),
    CONSTRAINT known_rating CHECK (rating IN ('G', 'R')))
CREATE TABLE loan (loan_id INTEGER PRIMARY KEY, movie_id INT NOT NULL REFERENCES movie
    ON DELETE RESTRICT ON UPDATE CASCADE, due DATE DEFAULT (date('now', '+3 days'))
    CHECK (date(due) IS due))
CREATE TABLE history (id INTEGER PRIMARY KEY AUTOINCREMENT, note, at DEFAULT (datetime()))
CREATE TRIGGER movie_added AFTER INSERT ON movie BEGIN
    UPDATE movie SET changed = DATETIME('NOW') WHERE rowid = new.rowid; END
CREATE TRIGGER movie_changed AFTER UPDATE ON movie BEGIN
    UPDATE movie SET changed = DATETIME('NOW') WHERE rowid = new.rowid;
    INSERT INTO history (note) VALUES (new.title); END
CREATE VIEW overdue AS SELECT title FROM loan JOIN movie USING (movie_id) WHERE due < date('now')
CREATE TRIGGER returned INSTEAD OF DELETE ON overdue BEGIN
    SELECT RAISE(ROLLBACK, 'pay first') WHERE old.title = 'B'; DELETE FROM loan WHERE loan_id = 2; END
INSERT INTO movie (title, changed) VALUES ('A', 0), ('B', 0)
INSERT INTO loan (movie_id) VALUES (1);; INSERT INTO loan VALUES (2, 1, '2001-01-01'),
    (3, 2, '2001-01-01');; SELECT * FROM overdue
! INSERT INTO loan VALUES (4, 1, '2001-13-01')
! DELETE FROM movie
! DELETE FROM overdue
DELETE FROM overdue WHERE title = 'A';; UPDATE movie SET movie_id = 7 WHERE title = 'A'
"""

ALL = {"Django": DJANGO, "Rails": RAILS, "a music store": MUSIC_STORE,
       "a rental store": RENTAL_STORE}


def transactions(script):
    """Yield the mark and the statements of each transaction."""
    for line in script.strip().replace("\n    ", " ").splitlines():
        yield line[0], line.lstrip("!~ ").split(";;")
