// The peer of BenchmarkBuild: hnswlib with the cosine distance. Vectors are files of 32-bit floats, and labels begin at 1.
//
//   peer build  INDEX VECTORS DIMENSION M EF_CONSTRUCTION THREADS   writes and syncs the index
//   peer search INDEX QUERIES DIMENSION RESULTS EF_SEARCH           prints a line of labels for each query
#include <fcntl.h>
#include <hnswlib/hnswlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cmath>
#include <filesystem>
#include <print>
#include <string>
#include <thread>
#include <vector>

class Vectors {
 public:
  Vectors(const char* path, size_t dimension) : dimension_(dimension), bytes_(std::filesystem::file_size(path)) {
    void* mapped = mmap(nullptr, bytes_, PROT_READ, MAP_PRIVATE, open(path, O_RDONLY), 0);
    if (mapped == MAP_FAILED) throw std::runtime_error("cannot read the vectors");
    values_ = static_cast<const float*>(mapped);
  }

  size_t count() const { return bytes_ / sizeof(float) / dimension_; }

  std::vector<float> normalized(size_t i) const {
    std::vector<float> vector(values_ + i * dimension_, values_ + (i + 1) * dimension_);
    float square = 0;
    for (float value : vector) square += value * value;
    const float factor = 1 / std::sqrt(square);
    for (float& value : vector) value *= factor;
    return vector;
  }

 private:
  size_t dimension_, bytes_;
  const float* values_;
};

void build(const char* path, hnswlib::InnerProductSpace& space, const Vectors& vectors, size_t m, size_t ef, size_t threads) {
  hnswlib::HierarchicalNSW<float> index(&space, vectors.count(), m, ef);
  index.addPoint(vectors.normalized(0).data(), 1);
  std::atomic<size_t> next{1};
  std::vector<std::thread> workers;
  while (workers.size() < threads) {
    workers.emplace_back([&] {
      for (size_t i = next++; i < vectors.count(); i = next++) index.addPoint(vectors.normalized(i).data(), i + 1);
    });
  }
  for (auto& worker : workers) worker.join();
  index.saveIndex(path);
  if (fsync(open(path, O_WRONLY)) != 0) throw std::runtime_error("cannot sync the index");
}

void search(const char* path, hnswlib::InnerProductSpace& space, const Vectors& queries, size_t results, size_t ef) {
  hnswlib::HierarchicalNSW<float> index(&space, std::string(path));
  index.setEf(ef);
  for (size_t i = 0; i < queries.count(); i++) {
    for (auto found = index.searchKnn(queries.normalized(i).data(), results); !found.empty(); found.pop()) {
      std::print("{} ", found.top().second);
    }
    std::println();
  }
}

int main(int count, char** arguments) {
  const std::string command = count > 1 ? arguments[1] : "";
  if (!(command == "build" && count == 8) && !(command == "search" && count == 7)) {
    std::println(stderr, "wrong arguments: see the top of peer.cpp");
    return 2;
  }
  const auto number = [&](int i) { return std::stoul(arguments[i]); };
  hnswlib::InnerProductSpace space(number(4));
  const Vectors vectors(arguments[3], number(4));
  if (command == "build") {
    build(arguments[2], space, vectors, number(5), number(6), number(7));
  } else {
    search(arguments[2], space, vectors, number(5), number(6));
  }
}
