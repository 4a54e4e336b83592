/** A skull icon for buttons that kill a process. The cross `✕` is reserved for closing parts of the page. */
export function KillSign() {
  return (
    <svg className="kill-sign" viewBox="0 0 12 12" aria-hidden="true">
      <path
        fillRule="evenodd"
        d="M6 .5C3.2.5 1 2.5 1 5.2c0 1.6.8 2.8 2 3.5V11h1.5V9.5h1V11h1V9.5h1V11H9V8.7c1.2-.7 2-1.9 2-3.5C11 2.5 8.8.5 6 .5zM4 4.2a1.2 1.2 0 1 0 0 2.4 1.2 1.2 0 0 0 0-2.4zm4 0a1.2 1.2 0 1 0 0 2.4 1.2 1.2 0 0 0 0-2.4z"
      />
    </svg>
  );
}
