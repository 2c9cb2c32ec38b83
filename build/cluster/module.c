/* A module for the tests: a counter with a data type of its own. Compile it with -DNAME='"tally"' and a -DTYPE of nine
 * characters.
 *
 *   NAME.ADD key   counts, from the module's first argument on
 *   NAME.GET key   reads the counter
 *   NAME.INDEX n   keeps one index, named after the digit n, or none for 0
 *   FT._LIST       lists that index, if NAME is "search"; INFO counts it, as the search modules do
 *   FT.CREATE n    the same as NAME.INDEX, in the category write as with Valkey Search
 *
 * If NAME is "timeseries", TS.CREATERULE key and TS.DELETERULE key switch a rule, which TS.INFO key lists. No dump has
 * the rule.
 *
 * With the second argument "aux", the module writes data of its own into every dump.
 *
 * With -DTRAPS, it has what makes the stream of real modules hard to replay: the setting NAME.first in place of the
 * argument, NAME.FULL key, which fails and is replicated all the same, and TS.INCRBY key and FT.DROPINDEX. */
#include <stddef.h>
#include <string.h>

#ifndef ENTRY
#define ENTRY RedisModule_OnLoad
#endif

/* What this module needs of the servers' API. */
#define API(X) \
    X(void, SetModuleAttribs, void *, const char *, int, int) \
    X(int, CreateCommand, void *, const char *, void *, const char *, int, int, int) \
    X(void *, GetCommand, void *, const char *) \
    X(int, AddACLCategory, void *, const char *) \
    X(int, SetCommandACLCategories, void *, const char *) \
    X(void *, CreateDataType, void *, const char *, int, void *) \
    X(void *, Alloc, size_t) \
    X(void, Free, void *) \
    X(void *, OpenKey, void *, void *, int) \
    X(void, CloseKey, void *) \
    X(void *, ModuleTypeGetType, void *) \
    X(void *, ModuleTypeGetValue, void *) \
    X(int, ModuleTypeSetValue, void *, void *, void *) \
    X(int, StringToLongLong, void *, long long *) \
    X(int, ReplyWithLongLong, void *, long long) \
    X(int, ReplyWithArray, void *, long) \
    X(int, ReplyWithSimpleString, void *, const char *) \
    X(int, ReplyWithError, void *, const char *) \
    X(int, RegisterNumericConfig, void *, const char *, long long, int, long long, long long, void *, void *, void *, \
      void *) \
    X(int, LoadConfigs, void *) \
    X(int, WrongArity, void *) \
    X(int, ReplicateVerbatim, void *) \
    X(void, SaveSigned, void *, long long) \
    X(long long, LoadSigned, void *) \
    X(int, RegisterInfoFunc, void *, void *) \
    X(int, InfoAddSection, void *, const char *) \
    X(int, InfoAddFieldLongLong, void *, const char *, long long)
#define DECLARE(result, name, ...) static result (*name)(__VA_ARGS__);
#define FIND(result, name, ...) find("RedisModule_" #name, &name);
API(DECLARE)

enum { OK, FAILED, READ = 1, WRITE = 2, BEFORE_KEYS = 1, RULE = 1 };

struct methods {
    unsigned long long version;
    void *load, *save, *rewrite, *memory, *digest, *free, *load_aux, *save_aux;
    int aux_when;
};

static void *type;
static long long first = 1, index_name;

static void *new_counter(long long count) {
    long long *counter = Alloc(2 * sizeof *counter);
    counter[0] = count;
    counter[RULE] = 0;
    return counter;
}

static void *load(void *io, int version) { return new_counter(LoadSigned(io)); }
static void save(void *io, long long *counter) { SaveSigned(io, *counter); }
static int load_aux(void *io, int version, int when) { return LoadSigned(io) == 0 ? OK : FAILED; }
static void save_aux(void *io, int when) { SaveSigned(io, 0); }

static int add(void *context, void **words, int count) {
    if (count != 2) return WrongArity(context);
    void *key = OpenKey(context, words[1], READ | WRITE);
    if (ModuleTypeGetType(key) != type) ModuleTypeSetValue(key, type, new_counter(first - 1));
    ReplyWithLongLong(context, ++*(long long *)ModuleTypeGetValue(key));
    CloseKey(key);
    return ReplicateVerbatim(context);
}

static int get(void *context, void **words, int count) {
    if (count != 2) return WrongArity(context);
    void *key = OpenKey(context, words[1], READ);
    ReplyWithLongLong(context, ModuleTypeGetType(key) == type ? *(long long *)ModuleTypeGetValue(key) : 0);
    CloseKey(key);
    return OK;
}

/* Sets the rule, unless `wanted` is negative, and answers as TS.INFO does. */
static int rule(void *context, void **words, int count, int wanted) {
    if (count != 2) return WrongArity(context);
    void *key = OpenKey(context, words[1], READ);
    long long none[2] = {0}, *counter = ModuleTypeGetType(key) == type ? ModuleTypeGetValue(key) : none;
    if (wanted >= 0) counter[RULE] = wanted;
    ReplyWithArray(context, 2);
    ReplyWithSimpleString(context, "rules");
    ReplyWithArray(context, counter[RULE]);
    if (counter[RULE]) ReplyWithSimpleString(context, "hourly");
    CloseKey(key);
    return OK;
}

static int create_rule(void *context, void **words, int count) { return rule(context, words, count, 1); }
static int delete_rule(void *context, void **words, int count) { return rule(context, words, count, 0); }
static int list_rules(void *context, void **words, int count) { return rule(context, words, count, -1); }

static int set_index(void *context, void **words, int count) {
    if (count != 2 || StringToLongLong(words[1], &index_name) != OK) return WrongArity(context);
    return ReplyWithLongLong(context, index_name);
}

static int list_indexes(void *context, void **words, int count) {
    ReplyWithArray(context, index_name != 0);
    return index_name ? ReplyWithSimpleString(context, (char[]){'0' + index_name, 0}) : OK;
}

#ifdef TRAPS
static long long get_first(const char *name, void *unused) { return first; }
static int set_first(const char *name, long long value, void *unused, void *error) { return first = value, OK; }
static int add_sample(void *context, void **words, int count) { return add(context, words, 2); }

static int fail(void *context, void **words, int count) {
    ReplicateVerbatim(context);
    return ReplyWithError(context, "ERR it is full");
}
#endif

static void report(void *info, int has_crashed) {
    InfoAddSection(info, "indexes");
    InfoAddFieldLongLong(info, "number_of_indexes", index_name != 0);
}

int ENTRY(void *context, void **arguments, int count) {
    int (*find)(const char *, void *) = *(void **)context;
    API(FIND)
    SetModuleAttribs(context, NAME, 1, 1);
    if (count > 0 && StringToLongLong(arguments[0], &first) != OK) return FAILED;

    struct methods methods = {.version = 2, .load = load, .save = save, .free = Free, .load_aux = load_aux};
    if (count > 1) methods.save_aux = save_aux, methods.aux_when = BEFORE_KEYS;
    type = CreateDataType(context, TYPE, 0, &methods);
    CreateCommand(context, NAME ".add", add, "write deny-oom", 1, 1, 1);
    CreateCommand(context, NAME ".get", get, "readonly", 1, 1, 1);
    CreateCommand(context, NAME ".index", set_index, "", 0, 0, 0);
    if (strcmp(NAME, "search") == 0) {
        CreateCommand(context, "FT._LIST", list_indexes, "readonly", 0, 0, 0);
        CreateCommand(context, "FT.CREATE", set_index, "write", 0, 0, 0);
        if (AddACLCategory) SetCommandACLCategories(GetCommand(context, "FT.CREATE"), "write");
    } else if (strcmp(NAME, "timeseries") == 0) {
        CreateCommand(context, "ts.createrule", create_rule, "write", 1, 1, 1);
        CreateCommand(context, "ts.deleterule", delete_rule, "write", 1, 1, 1);
        CreateCommand(context, "ts.info", list_rules, "readonly", 1, 1, 1);
    }
    RegisterInfoFunc(context, report);
#ifdef TRAPS
    RegisterNumericConfig(context, "first", 1, 0, 0, 1000, get_first, set_first, NULL, NULL);
    LoadConfigs(context);
    CreateCommand(context, NAME ".full", fail, "write", 1, 1, 1);
    CreateCommand(context, "TS.INCRBY", add_sample, "write", 1, 1, 1);
    CreateCommand(context, "FT.DROPINDEX", fail, "write", 0, 0, 0);
#endif

    /* Redis 7.0 has no categories for modules. */
    if (AddACLCategory) {
        AddACLCategory(context, NAME);
        SetCommandACLCategories(GetCommand(context, NAME ".add"), "write " NAME);
    }
    return type ? OK : FAILED;
}
