/** A modal dialog. It uses the browser's `<dialog>`, which keeps the focus inside and closes on Escape. */

import { type ReactNode, useEffect, useRef, useState } from "react";
import { Button } from "./fields.js";

export interface ModalProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ReactNode;
  readonly testId: string;
}

export function Modal({ title, onClose, children, testId }: ModalProps) {
  const ref = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const dialog = ref.current;
    if (dialog?.open === false) dialog.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={ref}
      className="box modal"
      aria-labelledby="modal-title"
      // The browser fires `close` asynchronously. By then, this dialog may have been replaced by the progress report of
      // the action that the user has confirmed. Ignore the event in that case, because `onClose` would close the
      // report.
      onClose={({ currentTarget }) => currentTarget.isConnected && onClose()}
      data-testid={testId}
    >
      <DialogHead id="modal-title" title={title} onClose={onClose} />
      {children}
    </dialog>
  );
}

function DialogHead({ id, title, onClose }: { id?: string; title: string; onClose: () => void }) {
  return (
    <div className="apart">
      <h2 id={id}>{title}</h2>
      <Button className="quiet" aria-label="Close" onClick={onClose}>
        ✕
      </Button>
    </div>
  );
}

const SUCCESS_SHOWN_MS = 10_000;

interface ReportProps extends ModalProps {
  readonly hasSucceeded?: boolean;
}

/**
 * Shows the progress or result of an action in a corner of the page, so that the map stays visible. Escape closes the
 * report. If the action succeeded, the report closes by itself, unless the pointer is over it.
 */
export function Report({ title, onClose, children, testId, hasSucceeded = false }: ReportProps) {
  const [isPointedAt, setPointedAt] = useState(false);
  const close = useRef(onClose);
  close.current = onClose;
  useEffect(() => {
    if (!hasSucceeded || isPointedAt) return;
    const timer = setTimeout(() => close.current(), SUCCESS_SHOWN_MS);
    return () => clearTimeout(timer);
  }, [hasSucceeded, isPointedAt]);
  useEffect(() => {
    const onKey = ({ key }: KeyboardEvent) => {
      // Escape closes this progress report, unless a dialog is open. In that case, Escape closes only the dialog.
      if (key === "Escape" && document.querySelector("dialog[open]") === null) onClose();
    };
    window.addEventListener("keydown", onKey);
    return () => window.removeEventListener("keydown", onKey);
  }, [onClose]);
  return (
    <section
      className="report"
      aria-label={title}
      data-testid={testId}
      onPointerEnter={() => setPointedAt(true)}
      onPointerLeave={() => setPointedAt(false)}
    >
      <DialogHead title={title} onClose={onClose} />
      {children}
    </section>
  );
}
