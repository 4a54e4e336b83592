// For each line of its input, Spark resumes from its checkpoint, and writes the new records of `sales` to Parquet files.
// Then it prints the number of rows in all files, and the number of different values: SparkToParquet SERVER
import java.util.Scanner;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

public class SparkToParquet {
  public static void main(String[] args) throws Exception {
    var spark = SparkSession.builder()
        .master("local[1]")
        .config("spark.log.level", "WARN")
        .config("spark.ui.enabled", false)
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.sql.shuffle.partitions", 1)
        .getOrCreate();
    var sales = spark.readStream()
        .format("kafka")
        .option("kafka.bootstrap.servers", args[0])
        .option("subscribe", "sales")
        .option("startingOffsets", "earliest")
        .load();
    var files = sales.writeStream().format("parquet").option("checkpointLocation", "checkpoint");
    for (var input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
      files.trigger(Trigger.AvailableNow()).start("parquet").awaitTermination();
      var counts = spark.read().parquet("parquet").selectExpr("count(*)", "count(distinct value)").first();
      System.out.println(counts.getLong(0) + " rows, " + counts.getLong(1) + " values");
    }
    spark.stop();
  }
}
