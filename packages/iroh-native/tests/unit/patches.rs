use std::fs::{read_dir, read_to_string};

use tokio::runtime::Builder;
use tokio::task::yield_now;

#[test]
fn run_ready_returns_early_and_forgets_no_task_that_yields() {
    let runtime = Builder::new_current_thread().enable_all().build().unwrap();
    let task = runtime.spawn(async {
        for _ in 0..1_000 {
            yield_now().await;
        }
    });
    assert!(!runtime.run_ready());
    assert!((0..1_000).any(|_| runtime.run_ready()));
    assert!(task.is_finished());
}

/// A later version of noq might use the patched mutex for state that several connections share.
#[test]
fn only_connections_use_the_mutex_that_ignores_poison() {
    let files = read_dir("noq/src").unwrap().map(Result::unwrap);
    let users = files.filter(|file| read_to_string(file.path()).is_ok_and(|source| source.contains("mutex::")));
    assert_eq!(users.map(|file| file.file_name()).collect::<Vec<_>>(), ["connection.rs"]);
    assert_eq!(read_to_string("noq/src/connection.rs").unwrap().matches("Mutex<").count(), 1);
}
