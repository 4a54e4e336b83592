/** The current size of an element. It is 0 before the first measurement. */
import { type RefObject, useEffect, useRef, useState } from "react";
import type { Size } from "../layout/geometry.js";

const UNMEASURED: Size = { width: 0, height: 0 };

export function useSize<T extends Element>(): [RefObject<T | null>, Size] {
  const ref = useRef<T>(null);
  const [size, setSize] = useState(UNMEASURED);
  useEffect(() => {
    const element = ref.current;
    if (element === null) return undefined;
    const observer = new ResizeObserver(([entry]) => {
      const { width = 0, height = 0 } = entry?.contentRect ?? {};
      setSize((held) => {
        const next = { width: Math.floor(width), height: Math.floor(height) };
        return held.width === next.width && held.height === next.height ? held : next;
      });
    });
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return [ref, size];
}
