# Compiles RocksDB's binding from the sources in its package, for releases and for machines that the
# package has no binary for: `make --file=scripts/rocksdb.mk`, or `npm run build:rocksdb`. The
# package's own build file leaves RocksDB's assertions and test hooks in, and names one family of x86
# processors and libraries that are not needed here.
#
# Needs g++, make and libzstd-dev. PROCESSOR is what the compiler may use (-march).

PACKAGE := node_modules/rocksdb
SOURCES := $(PACKAGE)/deps/rocksdb/rocksdb
OBJECTS := $(PACKAGE)/build/objects
# The package's loader prefers this folder to its prebuilt binaries.
BINDING := $(PACKAGE)/build/Release/rocksdb.node
NODE_HEADERS := node_modules/node-api-headers/include

# npm removes an optional package whose install script fails, as this one does without a binary.
ifeq ($(wildcard $(SOURCES)/src.mk),)
$(error RocksDB's sources are not in $(PACKAGE). Run "npm ci --ignore-scripts --include=optional" first)
endif

include $(SOURCES)/src.mk
FILES := $(filter-out util/build_version.cc,$(filter %.cc,$(LIB_SOURCES)))

# Chooses the fast checksums. They are only used where the processor has them.
ifneq ($(findstring aarch64,$(shell $(CXX) -dumpmachine)),)
PROCESSOR := $(or $(PROCESSOR),armv8-a+crc+crypto)
FEATURES := -DHAVE_ARM64_CRC -DHAVE_ARM64_CRYPTO
else
PROCESSOR := $(or $(PROCESSOR),x86-64-v2)
endif

PLATFORM := ROCKSDB_PLATFORM_POSIX ROCKSDB_LIB_IO_POSIX OS_LINUX ZSTD ROCKSDB_FALLOCATE_PRESENT \
  ROCKSDB_MALLOC_USABLE_SIZE ROCKSDB_PTHREAD_ADAPTIVE_MUTEX ROCKSDB_RANGESYNC_PRESENT \
  ROCKSDB_SCHED_GETCPU_PRESENT HAVE_UINT128_EXTENSION HAVE_ALIGNED_NEW
CXXFLAGS := -std=c++20 -O2 -DNDEBUG -fPIC -w -march=$(PROCESSOR) -I$(SOURCES) -I$(SOURCES)/include \
  $(PLATFORM:%=-D%=1) $(FEATURES)

# Each folder is compiled as one file, because most of the time goes into headers that all of them
# include. RocksDB's own tests do the same with all folders at once. More than two jobs only need
# more memory: the largest folder takes a third of the time.
FOLDERS := $(sort $(foreach file,$(FILES),$(firstword $(subst /, ,$(file)))))

$(BINDING): $(OBJECTS)/binding.o $(OBJECTS)/build_version.o $(FOLDERS:%=$(OBJECTS)/%.o)
	@mkdir -p $(@D)
	$(CXX) -shared -s -o $@ $^ -lzstd -lpthread

# RocksDB starts a new MANIFEST once the file reaches this size. Its default of 1 GiB can fill a small
# volume, and the binding has no option for it. The build fails if the line to change is gone.
MANIFEST_BYTES := 4194304

$(OBJECTS)/binding.cc: $(PACKAGE)/binding.cc $(firstword $(MAKEFILE_LIST))
	@mkdir -p $(@D)
	grep --quiet 'rocksdb::Options dbOptions;' $<
	sed 's/rocksdb::Options dbOptions;/& dbOptions.max_manifest_file_size = $(MANIFEST_BYTES);/' $< >$@

$(OBJECTS)/binding.o: $(OBJECTS)/binding.cc
	$(CXX) $(CXXFLAGS) -DNODE_GYP_MODULE_NAME=leveldown -DNAPI_VERSION=8 -I$(NODE_HEADERS) \
	  -I$(PACKAGE) -Inode_modules/napi-macros -c $< -o $@

$(OBJECTS)/build_version.o: $(PACKAGE)/deps/rocksdb/build_version.cc
	@mkdir -p $(@D)
	$(CXX) $(CXXFLAGS) -c $< -o $@

$(OBJECTS)/%.o:
	@mkdir -p $(@D)
	@echo 'compiling $*'
	@printf '#include "%s"\n' $(filter $*/%,$(FILES)) | $(CXX) $(CXXFLAGS) -x c++ -c - -o $@
